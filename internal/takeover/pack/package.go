package pack

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/flate"

	"meridian/internal/format/bounded"
	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// Limits of a package. One that is past them is refused.
const (
	MaxFiles       = 1000        // in the ZIP or the folder
	MaxBytes       = 64 << 30    // of a ZIP, unpacked
	MaxRows        = 5_000_000   // of customers, accounts, plans, subscriptions or NAS
	MaxHistoryRows = 500_000_000 // of invoices, payments, charges or sessions
)

// Package is an open package. Several goroutines may read its rows at once.
type Package struct {
	Branch      Branch
	MappingHash string // SHA-256 of the mapping that Apply was given

	// OwnFields says which own fields are numbers and dates. Set it before reading rows; the others are read as text.
	OwnFields []tabular.OwnField

	// Encoding is that of the text files, unless branch.csv or the mapping names one. The default is UTF-8.
	Encoding string

	zone   *time.Location
	files  map[*table]entry
	closer io.Closer

	exported []entry  // the tables of another system, which Apply gives a meaning
	empty    []string // the values that stand for an empty cell in them

	mu       sync.Mutex
	warnings []string
	unread   []Unread
}

// entry is a file in the ZIP or the folder.
type entry struct {
	name   string
	open   func() (io.ReadCloser, error)
	sealed bool   // as Writer wrote it
	sheet  string // if the file is a workbook of several tables
	layout layout // if the file is read through a mapping
}

// ErrNoBranch is wrapped for files that are not a package. They may be the tables of another system.
var ErrNoBranch = errors.New("the package has no branch.csv, and no sheet named branch")

// assembler makes a package of files.
type assembler func([]entry) (*Package, error)

// Open opens a ZIP, a folder of the same files, or a workbook with a sheet for each. The caller closes the package.
func Open(name string) (*Package, error) { return open(name, assembleIn("")) }

func open(name string, assemble assembler) (*Package, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	var p *Package
	info, err := file.Stat()
	switch {
	case err != nil:
	case info.IsDir():
		p, err = readFolder(file, assemble)
	default:
		p, err = readZIP(file, info.Size(), assemble)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	p.closer = file
	return p, nil
}

var errTooManyFiles = fmt.Errorf("the package has more than %d files: keep only its tables in it", MaxFiles)

func readFolder(dir *os.File, assemble assembler) (*Package, error) {
	list, err := dir.ReadDir(MaxFiles + 1)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(list) > MaxFiles {
		return nil, errTooManyFiles
	}
	var entries []entry
	for _, f := range list {
		if f.Type()&^fs.ModeSymlink == 0 {
			entries = append(entries, entry{name: f.Name(), open: func() (io.ReadCloser, error) { return os.Open(filepath.Join(dir.Name(), f.Name())) }})
		}
	}
	return assemble(entries)
}

// Read opens a ZIP or a workbook. The package reads from r for as long as it is used.
func Read(r io.ReaderAt, size int64) (*Package, error) { return ReadIn(r, size, "") }

// ReadIn is Read with a Package.Encoding.
func ReadIn(r io.ReaderAt, size int64, encoding string) (*Package, error) {
	return readZIP(r, size, assembleIn(encoding))
}

func assembleIn(encoding string) assembler {
	return func(entries []entry) (*Package, error) { return assemble(entries, encoding) }
}

func readZIP(r io.ReaderAt, size int64, assemble assembler) (*Package, error) {
	archive, err := bounded.ZIP(r, size, MaxFiles, MaxBytes)
	if limit, ok := errors.AsType[*bounded.LimitError](err); ok {
		return nil, fmt.Errorf("%w: keep only the package's tables in it", limit)
	} else if err != nil {
		return nil, fmt.Errorf("the package is not a complete ZIP file (%w): copy it again, or start from `meridian branch template`", err)
	}
	archive.RegisterDecompressor(zip.Deflate, flate.NewReader)
	var entries []entry
	for _, f := range archive.File {
		if f.Flags&1 != 0 {
			return nil, errors.New("the ZIP file has a password: pack the files again without one")
		}
		if strings.HasPrefix(f.Name, "xl/workbook") {
			return assemble([]entry{{name: "package.xlsx", open: func() (io.ReadCloser, error) { return io.NopCloser(io.NewSectionReader(r, 0, size)), nil }}})
		}
		entries = append(entries, entry{name: f.Name, open: f.Open, sealed: f.Comment == seal(f.CRC32)})
	}
	return assemble(entries)
}

// assemble finds the tables among the files, in whatever folder they are, and reads branch.csv.
func assemble(entries []entry, encoding string) (*Package, error) {
	p := &Package{Encoding: encoding, files: map[*table]entry{}, zone: time.UTC}
	slices.SortFunc(entries, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	var others []entry
	for _, e := range entries {
		full := strings.ReplaceAll(e.name, `\`, "/")
		e.name = path.Base(full)
		stem, extension, _ := strings.Cut(strings.ToLower(e.name), ".")
		if isClutter(full) {
			continue
		}
		if t := tableNamed(stem); t == nil || !slices.Contains([]string{"csv", "tsv", "xlsx"}, extension) {
			others = append(others, entry{name: full, open: e.open})
		} else if err := p.add(t, e); err != nil {
			return nil, err
		}
	}
	_, complete := p.files[tableOf[Branch]()]
	for _, e := range others {
		if complete || !strings.EqualFold(path.Ext(e.name), ".xlsx") {
			p.warn(fmt.Sprintf("%q is not a file of a package, and was ignored", e.name))
		} else if err := p.addSheets(e); err != nil {
			return nil, err
		}
	}
	return p, p.readBranch()
}

// isClutter reports whether a path is a folder, or a file that a file manager or a spreadsheet has added.
func isClutter(full string) bool {
	base := path.Base(full)
	return strings.HasSuffix(full, "/") || strings.Contains(full, "__MACOSX/") || base[0] == '.' ||
		strings.HasPrefix(base, "~$")
}

// tableNamed returns the table of a file's stem or of a sheet, or nil.
func tableNamed(name string) *table {
	name = strings.ReplaceAll(strings.TrimSuffix(strings.ToLower(strings.TrimSpace(name)), ".csv"), " ", "_")
	if at := slices.IndexFunc(tables, func(t *table) bool { return t.name == name }); at >= 0 {
		return tables[at]
	}
	return nil
}

func (p *Package) add(t *table, e entry) error {
	if other, twice := p.files[t]; twice {
		return fmt.Errorf("the package has both %q and %q: remove one", other.name, e.name)
	}
	p.files[t] = e
	return nil
}

func sheetsOf(book entry) ([]string, error) {
	in, err := book.open()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", book.name, err)
	}
	defer func() { _ = in.Close() }() // it was only read
	return tabular.Sheets(context.Background(), book.name, in)
}

// addSheets takes each sheet of a workbook for the table of its name.
func (p *Package) addSheets(book entry) error {
	sheets, err := sheetsOf(book)
	for i := 0; i < len(sheets) && err == nil; i++ {
		if t := tableNamed(sheets[i]); t == nil {
			p.warn(fmt.Sprintf("the sheet %q is not a table of a package, and was ignored", sheets[i]))
		} else {
			err = p.add(t, entry{name: sheets[i], open: book.open, sheet: sheets[i]})
		}
	}
	return err
}

// readBranch reads the file twice: it is in the encoding that it names, and its own time may be local to its zone.
func (p *Package) readBranch() error {
	if _, has := p.files[tableOf[Branch]()]; !has {
		return fmt.Errorf("%w: start from `meridian branch template`, or give the tables a mapping", ErrNoBranch)
	}
	p.Branch.Encoding = p.declaredEncoding()
	for range 2 {
		var b Branch
		for row, err := range Rows[Branch](context.Background(), p) {
			if err != nil {
				return errors.New(err.Error()) // not a RowError: nothing can be read without this row
			}
			b = row
		}
		if b.Line == 0 {
			return errors.New("branch.csv has no row: fill in name, currency, time_zone and extracted_at")
		}
		b.Currency = strings.ToUpper(b.Currency)
		if money.Currency(b.Currency).Validate() != nil {
			return fmt.Errorf("branch.csv: currency is %q: write a code such as EUR", b.Currency)
		}
		zone, err := zones.Load(zones.Latest, b.Zone)
		if err != nil {
			return fmt.Errorf("branch.csv: time_zone is %q: write a name such as Europe/Berlin or UTC", b.Zone)
		}
		p.Branch, p.zone = b, zone
		if err := p.options().Validate(); err != nil {
			return errors.New(strings.NewReplacer("--date-order", "branch.csv: date_order", "--", "branch.csv: ").Replace(err.Error()))
		}
	}
	return nil
}

// declaredEncoding returns the column encoding of a branch.csv that is not Unicode, or "".
func (p *Package) declaredEncoding() string {
	const anyBytes = "koi8-r" // every byte is a printable character in it, and the name itself is ASCII
	probe := &Package{Encoding: anyBytes, files: p.files, zone: p.zone}
	for b, err := range Rows[Branch](context.Background(), probe) {
		if _, unknown := charset.Named(b.Encoding); err == nil && unknown == nil {
			return b.Encoding
		}
	}
	return ""
}

func (p *Package) options() tabular.Options {
	return tabular.Options{Encoding: cmp.Or(p.Branch.Encoding, p.Encoding), Decimal: p.Branch.Decimal, DateOrder: p.Branch.DateOrder}
}

// Location is the branch's time zone. Rows have their times in UTC.
func (p *Package) Location() *time.Location { return p.zone }

// Warnings lists what has been ignored or assumed in the files read so far. Show them to the user.
func (p *Package) Warnings() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.warnings)
}

func (p *Package) warn(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Contains(p.warnings, text) {
		p.warnings = append(p.warnings, text)
	}
}

// Close closes the file that Open opened.
func (p *Package) Close() error {
	if p.closer == nil {
		return nil
	}
	return p.closer.Close()
}
