package extract

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/jackc/pgx/v5"

	"meridian/internal/format/tabular"
	"meridian/internal/takeover/pack"
)

// NeedsScratch reports whether the source is files of tables or an API, which Run loads into the database Scratch.
func (o Options) NeedsScratch() bool {
	files := o.Queries != "" && !strings.Contains(o.Source, "://")
	return files || o.System == "uisp" || o.readsAPI()
}

// fileOptions says how the files of tables are written.
func (o Options) fileOptions() *pack.Mapping {
	return &pack.Mapping{Encoding: o.Encoding, DateOrder: o.DateOrder, Decimal: o.Decimal}
}

func notOfName(c rune) bool { return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }

// sqlName turns "Customer ID" into customer_id.
func sqlName(name string) string {
	return strings.Join(strings.FieldsFunc(strings.ToLower(name), notOfName), "_")
}

// scratchName returns the table of a file or a worksheet, or "" for a file of another kind.
func scratchName(file string) string {
	if _, sheet, inWorkbook := strings.Cut(file, "/"); inWorkbook {
		return sqlName(sheet)
	}
	if extension := path.Ext(file); slices.Contains([]string{".csv", ".tsv", ".txt"}, strings.ToLower(extension)) {
		return sqlName(strings.TrimSuffix(file, extension))
	}
	return ""
}

// loadScratch loads the tables that the queries name. It returns the URL of a user who can only read them.
func (x *extraction) loadScratch(ctx context.Context) (string, error) {
	source, err := sourceURL(x.Scratch)
	if err != nil {
		return "", errors.New("files of tables need a scratch database")
	}
	conn, err := pgx.Connect(ctx, x.Scratch)
	if err != nil {
		return "", fmt.Errorf("open the scratch database: %w", err)
	}
	defer func() { _ = conn.Close(ctx) }() // every statement has committed
	load := x.loadFiles
	if x.readsAPI() {
		load = x.loadAPI
	}
	if err := load(ctx, conn); err != nil {
		return "", err
	}
	user, password := "reader_"+strings.ToLower(rand.Text()), rand.Text()
	_, err = conn.Exec(ctx, fmt.Sprintf(
		"CREATE ROLE %s LOGIN PASSWORD '%s'; GRANT SELECT ON ALL TABLES IN SCHEMA public TO %[1]s", user, password))
	if err != nil {
		return "", fmt.Errorf("create the scratch database's reader: %w", err)
	}
	source.User = url.UserPassword(user, password)
	return source.String(), nil
}

func (x *extraction) loadFiles(ctx context.Context, conn *pgx.Conn) error {
	files, err := pack.OpenTables(x.Source)
	if err != nil {
		return err
	}
	defer func() { _ = files.Close() }() // they were only read
	others, err := x.loadInputFiles(ctx, conn, files)
	if err != nil {
		return err
	}
	for _, file := range others {
		switch name := scratchName(file); {
		case x.queriesName(name) && !x.isInput(name):
			if err := x.loadFile(ctx, conn, files, file); err != nil {
				return fmt.Errorf("load %s: %w", file, err)
			}
		case x.inputs != nil:
			x.unread = append(x.unread, "the file "+file+" is not read, since its columns fit no input table")
		default:
			x.note("No query reads %s, whose table would be %s.", file, name)
		}
	}
	return nil
}

func (x *extraction) loadFile(ctx context.Context, conn *pgx.Conn, files *pack.Package, file string) error {
	return files.Explore(ctx, file, x.fileOptions(), func(headers []string, r *tabular.Reader) error {
		t := scratchTable{name: pgx.Identifier{scratchName(file)}, headers: headers, kinds: make([]string, len(headers))}
		err := t.load(ctx, conn, r)
		for i, kind := range t.kinds {
			if column := sqlName(headers[i]); kind == unclearKind && x.queriesName(column) {
				x.unclear = append(x.unclear, scratchName(file)+"."+column)
			}
		}
		for _, warning := range r.Warnings() {
			x.note("%s", warning.Error())
		}
		return err
	})
}

// scratchTable is loaded as text. Each column then gets the type that all its cells have.
type scratchTable struct {
	name    pgx.Identifier
	headers []string
	kinds   []string
}

func (t *scratchTable) load(ctx context.Context, conn *pgx.Conn, r *tabular.Reader) error {
	var columns, quoted []string
	for _, header := range t.headers {
		columns = append(columns, sqlName(header))
		quoted = append(quoted, pgx.Identifier{sqlName(header)}.Sanitize())
	}
	name := t.name.Sanitize()
	if _, err := conn.Exec(ctx, "CREATE UNLOGGED TABLE "+name+" ("+strings.Join(quoted, " text, ")+" text)"); err != nil {
		return err
	}
	if _, err := conn.CopyFrom(ctx, t.name, columns, pgx.CopyFromFunc(func() ([]any, error) { return t.next(r) })); err != nil {
		return err
	}
	var changes []string
	after := "ANALYZE " + name
	for i, column := range quoted {
		kind := t.kinds[i]
		if kind == "" || kind == unclearKind {
			kind = "text"
		}
		changes = append(changes, fmt.Sprintf("ALTER %s TYPE %s USING %[1]s::%[2]s", column, kind))
		if strings.HasSuffix(columns[i], "id") {
			after += "; CREATE INDEX ON " + name + " (" + column + ")"
		}
	}
	_, err := conn.Exec(ctx, "ALTER TABLE "+name+" "+strings.Join(changes, ", ")+"; "+after)
	return err
}

// next returns no cells after the last row.
func (t *scratchTable) next(r *tabular.Reader) ([]any, error) {
	row, err := r.Next()
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	cells := make([]any, len(t.headers))
	for i, header := range t.headers {
		cell := row.Raw(header)
		if percent := row.Percent(header); percent != row.Text(header) {
			cell = strings.TrimSuffix(percent, "%")
		}
		if cell == "" || slices.Contains(pack.UsualEmptyValues(), cell) || strings.HasPrefix(cell, "0000-00-00") {
			continue
		}
		if strings.Contains(cell, "E+") { // a spreadsheet may have shortened a number
			if _, err := row.Code(header); err != nil {
				return nil, err
			}
		}
		cells[i] = cell
		if t.kinds[i] != "text" {
			t.kinds[i] = widerKind(t.kinds[i], kindOf(cell))
		}
	}
	return cells, row.Err
}

// plainNumber has no leading zero or plus, which a phone number or a password would lose.
var plainNumber = regexp.MustCompile(`^-?(0|[1-9]\d{0,17})(\.\d{1,30})?$`)

// unclearNumber is one such as 1.234, whose point may be a decimal mark or a thousands separator.
var unclearNumber = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}\.\d{3}$`)

const (
	// unclearKind stays text, unless another cell of the column shows that the point is a decimal mark.
	unclearKind   = "unclear"
	unclearRemedy = "cast it to decimal(20,6), after replace(COLUMN, '.', '') if the point separates thousands"
)

// explainUnclear names the columns of unclear numbers, since SQL's own errors say only that they are text.
func (x *extraction) explainUnclear() {
	for _, column := range x.unclear {
		text := fmt.Sprintf("%s is text, since a number such as 1.234 can be read in two ways: %s", column, unclearRemedy)
		x.note("The column %s.", text)
		if x.err != nil {
			x.err = fmt.Errorf("%w; the column %s", x.err, text)
		}
	}
}

func kindOf(cell string) string {
	if plainNumber.MatchString(cell) {
		if unclearNumber.MatchString(cell) {
			return unclearKind
		}
		if strings.Contains(cell, ".") {
			return "numeric"
		}
		return "bigint"
	}
	if _, err := time.Parse(time.DateOnly, cell); err == nil {
		return "date"
	}
	if _, err := time.Parse(time.DateTime, cell); err == nil {
		return "timestamp"
	}
	return "text"
}

func widerKind(a, b string) string {
	switch narrow, wide := min(a, b), max(a, b); {
	case narrow == "", narrow == wide, narrow == "bigint" && wide == "numeric", narrow == "date" && wide == "timestamp":
		return wide
	case narrow == "bigint" && wide == unclearKind:
		return unclearKind
	case narrow == "numeric" && wide == unclearKind:
		return "numeric"
	}
	return "text"
}
