// Package idfile reads the files that select customers, accounts or services for mass changes and campaigns, and
// gives list exports the columns that it reads. docs/office/mass-changes.md describes the format.
package idfile

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/console"
	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
)

const (
	// MaxBody bounds a request with a file, in bytes.
	MaxBody = 12 << 20
	// A file with more rows or more ignored columns is refused.
	maxRows, maxIgnored = 200_000, 500
)

// The headers of ids in list exports. They are the same in all languages, and unlike the titles Customer and Account.
const (
	exportedCustomer     = "meridian_customer"
	exportedAccount      = "meridian_account"
	exportedSubscription = "meridian_subscription"
)

// Key is what a row says. Find looks it up.
type Key struct{ Kind, Value string }

// Row is a line of a file.
type Row struct {
	Line int64
	Key
}

// Summary says how a file was read. It quotes no cell below the header.
type Summary struct {
	Rows     int      `json:"rows"`
	Columns  []string `doc:"The columns that select." json:"columns"`
	Ignored  []string `doc:"The headers of all other columns." json:"ignored_columns,omitempty"`
	Warnings []string `doc:"What else was skipped or assumed." json:"warnings,omitempty"`
}

type column struct {
	tabular.Column
	kind string // of its keys
}

// knownColumns are in the order of preference: the narrowest first, so that a service never stands for its customer.
func knownColumns() []column {
	named := func(kind, name string, aliases ...string) column {
		return column{tabular.Column{Name: name, Aliases: aliases, Secret: kind == corerows.ByLogin}, kind}
	}
	return []column{
		named(corerows.BySubscription, exportedSubscription),
		named(corerows.ByLogin, "login", "username", "логин", "اسم الدخول", "اسم المستخدم"),
		named(corerows.BySubscription, "subscription_id", "service id"),
		named(corerows.BySubscription, "subscription"),
		named(corerows.ByAccount, exportedAccount),
		named(byOpenCustomer, exportedCustomer),
		named(byIDOrNumber, "account"),
		named(corerows.ByNumber, "account_number", "лицевой счёт", "лицевой счет", "счёт", "номер лицевого счёта",
			"الحساب", "رقم الحساب"),
		named(corerows.ByAccount, "account_id"),
		named(byContract, "contract_number", "contract", "old contract", "old contract number",
			"договор", "номер договора", "прежний номер договора", "العقد", "رقم العقد", "رقم العقد القديم"),
		named(byOpenCustomer, "customer_id"),
		named(byOpenCustomer, "customer"),
		named("", "branch", "acquired branch", "филиал", "فرع", "الفرع"),
	}
}

// leadingColumns are those of exported lists, and those that release 0.4.0 reads.
func leadingColumns() []column {
	names := []string{exportedSubscription, exportedAccount, exportedCustomer, "login", "account", "account_number"}
	return slices.DeleteFunc(knownColumns(), func(c column) bool { return !slices.Contains(names, c.Name) })
}

// choose returns the column that selects, and then its companion if the file has one: the account for rows without a
// login, or the branch of contract numbers.
func choose(reader *tabular.Reader, columns []column) []column {
	present := slices.DeleteFunc(slices.Clone(columns), func(c column) bool { return !reader.Has(c.Name) })
	first := present[0] // a file without any has no header
	for _, c := range present {
		isAccount := c.kind == byIDOrNumber || c.kind == corerows.ByNumber
		if first.kind == corerows.ByLogin && isAccount || first.kind == byContract && c.Name == "branch" {
			return []column{first, c}
		}
	}
	return []column{first}
}

func errFile(problem any) error {
	if err, ok := problem.(error); ok && console.EncodingFault(err) != nil {
		return console.EncodingFault(err)
	}
	return fault.Bad("file", "", fmt.Sprint(problem),
		"give a CSV or XLSX file with a column subscription, login, account, contract_number or customer")
}

func (f *File) open(ctx context.Context, data []byte, columns []column) (*tabular.Reader, error) {
	var schema tabular.Schema
	for _, c := range columns {
		schema.Columns = append(schema.Columns, c.Column)
	}
	reader, err := tabular.Open(ctx, "file", bytes.NewReader(data), schema, tabular.Options{Encoding: f.encoding})
	if err != nil {
		return nil, errFile(err)
	}
	return reader, nil
}

// File is a file that has been read. It has at least one row.
type File struct {
	Rows    []Row
	Summary Summary

	chosen   []column
	encoding string
}

// Read reads CSV or XLSX in base64. Its errors are faults of the fields file and encoding.
func Read(ctx context.Context, encoded, encoding string, mayUseLogins bool) (*File, error) {
	if _, err := charset.Named(encoding); err != nil {
		return nil, fault.Bad("encoding", encoding, "this is not an encoding", err.Error())
	}
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, fault.Bad("file", "", "the file is not in base64", "encode it")
	}
	// A file of logins or account numbers keeps its meaning, whatever other columns it has.
	f := &File{encoding: encoding}
	if err = f.readRows(ctx, data, leadingColumns()); f.chosen == nil || f.hasOnlyAccountIDs() {
		f = &File{encoding: encoding}
		err = f.readRows(ctx, data, knownColumns())
	}
	if err != nil {
		return nil, err
	}
	if f.chosen[0].kind == corerows.ByLogin && !mayUseLogins {
		return nil, fault.New(fault.Forbidden, "file", "", "your role cannot look up logins", "give account numbers")
	}
	if err := f.nameColumns(ctx, data); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *File) hasOnlyAccountIDs() bool {
	isNumber := func(r Row) bool { return accountNumber(r.Value) != "" }
	return f.chosen[0].kind == byIDOrNumber && !slices.ContainsFunc(f.Rows, isNumber)
}

func (f *File) readRows(ctx context.Context, data []byte, columns []column) error {
	reader, err := f.open(ctx, data, columns)
	if err != nil {
		return err
	}
	defer func() { _ = reader.Close() }()
	f.chosen = choose(reader, columns)
	if f.chosen[0].kind == "" {
		return errFile("no column names a customer, an account or a service")
	}
	for line, err := range reader.Rows() {
		if err != nil {
			return errFile(err)
		}
		key, err := f.keyOf(line)
		if err != nil {
			return errFile(err)
		}
		if len(f.Rows) == maxRows {
			return fault.New(fault.TooLarge, "file", "", "the file has more than 200 000 rows", "select fewer, and make several")
		}
		f.Rows = append(f.Rows, Row{int64(line.Line), key})
	}
	if len(f.Rows) == 0 {
		return errFile("the file has no rows")
	}
	f.Summary.Rows = len(f.Rows)
	for _, w := range reader.Warnings() {
		if !strings.HasPrefix(w.What, "ignored columns") { // nameColumns lists them all
			w.Value, w.Remedy = "", ""
			f.Summary.Warnings = append(f.Summary.Warnings, w.Error())
		}
	}
	return nil
}

// nameColumns reads the header again with only the chosen columns, which gives the others as the file spells them.
func (f *File) nameColumns(ctx context.Context, data []byte) error {
	reader, err := f.open(ctx, data, f.chosen)
	if err != nil {
		return err
	}
	defer func() { _ = reader.Close() }()
	for _, c := range f.chosen {
		f.Summary.Columns = append(f.Summary.Columns, c.Name)
	}
	for _, header := range reader.Ignored() {
		header = strings.ReplaceAll(header, "\x00", "") // the database cannot store it
		f.Summary.Ignored = append(f.Summary.Ignored, fmt.Sprintf("%.80s", header))
	}
	if len(f.Summary.Ignored) > maxIgnored {
		return errFile("the file has more than 500 columns")
	}
	return nil
}

func (f *File) keyOf(line *tabular.Row) (Key, error) {
	if line.Err != nil {
		return Key{}, line.Err
	}
	c := f.chosen[0]
	if c.kind == corerows.ByLogin && line.Text(c.Name) == "" {
		c = f.chosen[len(f.chosen)-1]
	}
	value, err := line.Code(c.Name)
	if err != nil {
		return Key{}, err
	}
	if c.kind == byContract && value != "" && line.Text("branch") != "" {
		value += ofBranch + line.Text("branch")
	}
	return Key{c.kind, value}, nil
}
