package sheet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/tariff"
)

// PrefixTable is a table of destinations as it was read from a file.
type PrefixTable struct {
	Zones    []tariff.Destination // in the order of their first rows
	Warnings []*tabular.Error
}

// ReadPrefixTable reads a CSV, TSV or XLSX table with the columns prefix and zone. It reads at most MaxTableBytes.
// Errors suggest the flags of the options only if the caller has those flags.
func ReadPrefixTable(ctx context.Context, name string, src io.Reader, options tabular.Options, flags bool) (PrefixTable, Faults) {
	t := tableReader{faults: &sink{file: name}, flags: flags, zones: map[string]zoneRow{}, lines: map[string]int{}}
	if err := t.read(ctx, name, src, options); err != nil {
		t.fail(err)
	}
	if len(t.out.Zones) == 0 && len(t.faults.list) == 0 {
		t.faults.add(1, 1, "", "", "the table holds no prefix", "write prefix,zone and a line for each prefix")
	}
	if len(t.faults.list) > 0 {
		return PrefixTable{}, t.faults.faults()
	}
	if tariff.Unmarked(t.out.Zones) {
		t.out.Warnings = append(t.out.Warnings, &tabular.Error{File: name, Column: "prefix", What: tariff.UnmarkedWarning})
	}
	return t.out, nil
}

// CSV writes the table as plain UTF-8 CSV, which reads back as the same table.
func (t PrefixTable) CSV() []byte {
	b := []byte("prefix,zone\n")
	for _, d := range t.Zones {
		zone := d.Zone
		if strings.ContainsAny(zone, "\",\r\n") {
			zone = `"` + strings.ReplaceAll(zone, `"`, `""`) + `"`
		}
		for _, prefix := range d.Prefixes {
			b = fmt.Appendf(b, "%s,%s\n", prefix, zone)
		}
	}
	return b
}

type tableReader struct {
	faults *sink
	flags  bool
	zones  map[string]zoneRow // by name in lower case
	lines  map[string]int     // by prefix
	out    PrefixTable
}

// zoneRow is a zone's position in the table, and the line that first names it.
type zoneRow struct{ index, line int }

func (t *tableReader) read(ctx context.Context, name string, src io.Reader, options tabular.Options) (err error) {
	data, err := io.ReadAll(io.LimitReader(tabular.Interruptible(ctx, src), MaxTableBytes+1))
	if err != nil {
		return err
	}
	if len(data) > MaxTableBytes {
		return &tabular.Error{What: fmt.Sprintf("the file is larger than the limit of %d MiB", MaxTableBytes>>20), Remedy: "remove unused columns"}
	}
	columns := []tabular.Column{{Name: "prefix", Required: true}, {Name: "zone", Required: true}}
	r, err := tabular.Open(ctx, name, bytes.NewReader(data), tabular.Schema{Columns: columns, Comments: true}, options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	for row, err := range r.Rows() {
		switch {
		case err != nil || t.faults.more:
			return err
		case len(t.lines) > tariff.MaxTablePrefixes:
			return &tabular.Error{Line: row.Line, What: fmt.Sprintf("the table has more than %d prefixes", tariff.MaxTablePrefixes),
				Remedy: "remove those that a shorter prefix of the same zone already covers"}
		case row.Err != nil:
			t.fail(row.Err)
		default:
			t.row(row)
		}
	}
	t.out.Warnings = r.Warnings()
	return nil
}

func (t *tableReader) fail(err error) {
	e, ok := errors.AsType[*tabular.Error](err)
	if !ok {
		e = &tabular.Error{What: "cannot be read", Remedy: err.Error()}
	}
	remedy := e.Remedy
	if !t.flags && remedy == charset.Remedy {
		remedy = "save the table as UTF-8, or name its encoding with --table-encoding (in the API, encoding)"
	} else if !t.flags && strings.Contains(remedy, "--") {
		remedy = "save the table as CSV in UTF-8, or as the only sheet of an XLSX file, with the header prefix,zone"
	}
	t.faults.add(e.Line, 1, e.Column, e.Value, e.What, remedy)
}

func (t *tableReader) row(row *tabular.Row) {
	prefix, zone := strings.ReplaceAll(row.Text("prefix"), " ", ""), zoneName(row)
	if _, err := row.Code("prefix"); err != nil {
		t.fail(err)
	} else if !tariff.ValidPrefix(prefix) {
		t.fail(row.Problem("prefix", "is not a prefix", "write 1 to 15 digits, + before them for an international number"))
	} else if before, twice := t.lines[prefix]; twice {
		t.fail(row.Problem("prefix", fmt.Sprintf("is also on line %d", before), "keep one of them"))
	}
	t.lines[prefix] = row.Line
	if zone == "" {
		t.fail(row.Problem("zone", "is missing", "name the prefix's zone"))
	} else if _, err := row.Code("zone"); err != nil {
		t.fail(err)
	}
	first, known := t.zones[strings.ToLower(zone)]
	if !known {
		first = zoneRow{len(t.out.Zones), row.Line}
		t.zones[strings.ToLower(zone)] = first
		t.out.Zones = append(t.out.Zones, tariff.Destination{Zone: zone})
	}
	d := &t.out.Zones[first.index]
	if d.Zone != zone {
		t.fail(row.Problem("zone", fmt.Sprintf("differs only in letter case from %q on line %d", d.Zone, first.line), "spell both alike"))
	}
	d.Prefixes = append(d.Prefixes, prefix)
}

// zoneName is the row's zone. Digits of other scripts stay as they are, because rates name the zone with them.
func zoneName(row *tabular.Row) string {
	raw := row.Raw("zone")
	if strings.ContainsFunc(raw, func(c rune) bool { return c > unicode.MaxASCII && unicode.IsDigit(c) }) {
		return strings.TrimFunc(raw, func(c rune) bool { return unicode.IsSpace(c) || unicode.Is(unicode.Bidi_Control, c) })
	}
	return row.Text("zone")
}
