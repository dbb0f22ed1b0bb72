package sheet

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/tariff"
)

// prefixes adds the rows of a CSV file beside the sheet to a component's
// destinations, zones in the order of their first row.
func (r *reader) prefixes(n *node, path string, u *tariff.Usage) {
	if n != nil && !r.destinations(n, path, u) {
		u.Table = n.text // its zones are not known: what refers to them is not at fault
	}
}

func (r *reader) destinations(n *node, path string, u *tariff.Usage) bool {
	const remedy = "name a CSV, TSV or XLSX file in the same directory, e.g. zones.csv"
	if n.kind == text && strings.Contains(n.text, "\n") { // the table itself
		rows, faults := ReadPrefixes(path, []byte(n.text), "")
		for _, f := range faults {
			r.fault(n, path, fmt.Sprintf("line %d: %s", f.Line, f.What), f.Remedy)
		}
		addZones(u, rows)
		return len(faults) == 0
	}
	if n.kind != text || strings.ContainsAny(n.text, `/\`) || !fs.ValidPath(n.text) || n.text == "." {
		r.fault(n, path, "is not the name of a file in the same directory", remedy)
		return false
	}
	if r.beside == nil {
		r.fault(n, path, "cannot be read by the server", "publish with meridian ctl catalog publish, or write the prefixes under destinations")
		return false
	}
	rows, seen := r.csv[n.text]
	if !seen {
		data, err := readTable(r.beside, n.text)
		if err != nil {
			r.fault(n, path, "cannot be read: "+err.Error(), remedy)
			return false
		}
		var faults Faults
		if rows, faults = ReadPrefixes(n.text, data, encodingOf(r.beside)); len(faults) > 0 {
			r.wrong = append(r.wrong, path)
			r.faults.take(faults, false)
			return false
		}
		if r.csv == nil {
			r.csv = map[string][]tariff.Destination{}
		}
		r.csv[n.text] = rows
	}
	addZones(u, rows)
	return true
}

// addZones adds a table's zones to a component's own.
func addZones(u *tariff.Usage, rows []tariff.Destination) {
	at := map[string]int{}
	for i, d := range u.Destinations {
		at[d.Zone] = i
	}
	for _, d := range rows {
		if i, has := at[d.Zone]; has {
			u.Destinations[i].Prefixes = append(u.Destinations[i].Prefixes, d.Prefixes...)
			continue
		}
		at[d.Zone] = len(u.Destinations)
		u.Destinations = append(u.Destinations, tariff.Destination{Zone: d.Zone, Prefixes: append([]string(nil), d.Prefixes...)})
	}
}

// Folder is the directory of a catalog file, with the encoding of its prefix tables. Any other fs.FS has UTF-8.
type Folder struct {
	fs.FS
	Encoding string
}

func encodingOf(files fs.FS) string {
	folder, _ := files.(Folder)
	return folder.Encoding
}

func readTable(files fs.FS, name string) ([]byte, error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, MaxTableBytes+1))
	if err == nil && len(data) > MaxTableBytes {
		err = fmt.Errorf("it is larger than the limit of %d MiB", MaxTableBytes>>20)
	}
	return data, err
}

// ReadPrefixes reads a prefix table as ReadPrefixTable does, without other options or warnings.
func ReadPrefixes(name string, data []byte, encoding string) ([]tariff.Destination, Faults) {
	table, faults := ReadPrefixTable(context.Background(), name, bytes.NewReader(data), tabular.Options{Encoding: encoding}, false)
	return table.Zones, faults
}
