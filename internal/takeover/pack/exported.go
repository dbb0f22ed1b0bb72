package pack

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/zones"
)

// Limits of another system's tables.
const (
	MaxExportedTables  = 50
	MaxExportedColumns = 200 // of one table
)

// TablesSystem is the System of a package that Apply has made.
const TablesSystem = "mapped tables"

// OpenTables is Open for the tables of another system. The package has no rows until Apply.
func OpenTables(name string) (*Package, error) { return open(name, listExported) }

// ReadTables is OpenTables for a ZIP or a workbook.
func ReadTables(r io.ReaderAt, size int64) (*Package, error) { return readZIP(r, size, listExported) }

func listExported(entries []entry) (*Package, error) {
	p := &Package{files: map[*table]entry{}, zone: time.UTC}
	for _, e := range entries {
		full := strings.ToValidUTF8(strings.ReplaceAll(e.name, `\`, "/"), "_")
		e = entry{name: path.Base(full), open: e.open}
		switch extension := strings.ToLower(path.Ext(full)); {
		case isClutter(full), extension == ".json":
		case extension == ".xlsx":
			sheets, err := sheetsOf(e)
			if err != nil {
				return nil, err
			}
			for _, sheet := range sheets {
				p.exported = append(p.exported, entry{name: e.name + "/" + sheet, open: e.open, sheet: sheet})
			}
		default:
			p.exported = append(p.exported, e)
		}
		if len(p.exported) > MaxExportedTables {
			return nil, fmt.Errorf("there are more than %d tables: leave out those that are not needed", MaxExportedTables)
		}
	}
	switch names := p.Exported(); {
	case len(names) == 0:
		return nil, errors.New("there are no tables: export them as CSV or XLSX")
	case len(slices.Compact(names)) < len(p.exported):
		return nil, errors.New("two files have the same name: rename one")
	}
	return p, nil
}

// Exported lists the files and worksheets that OpenTables has found, in order.
func (p *Package) Exported() (names []string) {
	for _, e := range p.exported {
		names = append(names, e.name)
	}
	slices.Sort(names)
	return names
}

func (p *Package) exportedFile(name string) (entry, error) {
	if i := slices.IndexFunc(p.exported, func(e entry) bool { return e.name == name }); i >= 0 {
		return p.exported[i], nil
	}
	return entry{}, fmt.Errorf("the mapping names %s, which is missing: export it, or take it out of the mapping", name)
}

// Explore opens an exported file, with a column for each of its headers.
func (p *Package) Explore(ctx context.Context, name string, m *Mapping, fn func([]string, *tabular.Reader) error) error {
	file, err := p.exportedFile(name)
	if err != nil {
		return err
	}
	options := m.Options()
	options.Encoding, options.Sheet = cmp.Or(options.Encoding, p.Encoding), file.sheet
	in, err := file.open()
	if err != nil {
		return err
	}
	headers, err := tabular.Headers(ctx, name, in, options)
	if err = errors.Join(err, in.Close()); err != nil {
		return err
	}
	if len(headers) > MaxExportedColumns {
		return &tabular.Error{File: name, What: fmt.Sprintf("has more than %d columns", MaxExportedColumns),
			Remedy: "export fewer"}
	}
	var schema tabular.Schema
	for _, header := range headers {
		schema.Columns = append(schema.Columns, tabular.Column{Name: header, Required: true, Secret: true})
	}
	if in, err = file.open(); err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // it was only read
	r, err := tabular.Open(ctx, name, in, schema, options)
	if err != nil {
		return err
	}
	return errors.Join(fn(headers, r), r.Close())
}

// Apply makes a package of exported tables. at is when they were exported.
func (p *Package) Apply(m *Mapping, name string, at time.Time) (err error) {
	if open := m.Questions(); len(open) > 0 {
		return open[0]
	}
	p.Branch = Branch{Name: name, System: TablesSystem, Currency: m.Currency, Zone: m.Zone, ExtractedAt: at.UTC(),
		NoMoney:    true,
		IgnoreCase: m.IgnoreCase, Encoding: m.Encoding, Decimal: m.Decimal, DateOrder: m.DateOrder}
	p.empty = m.Empty
	p.MappingHash = fmt.Sprintf("%x", sha256.Sum256(m.File()))
	for _, f := range m.Files {
		for _, table := range m.servedBy(f.Table) {
			file, err := p.exportedFile(f.File)
			if err != nil {
				return err
			}
			file.layout = f.layoutAs(table)
			p.files[tableNamed(table)] = file
			if slices.ContainsFunc(f.Columns, func(c MappedColumn) bool { return isMoney(c.Field) }) {
				p.Branch.NoMoney = false
			}
		}
	}
	p.zone, err = zones.Load(zones.Latest, m.Zone)
	return err
}
