package pack

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"meridian/internal/format/bounded"
	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// Ignore is the answer for a file or a column that is not to be read.
const Ignore = "ignore"

// MaxMapping is the size of the largest mapping file, in bytes.
const MaxMapping = 512 << 10

// Mapping says how to read the tables that another system has exported. An empty answer is an open question.
type Mapping struct {
	Version    int          `doc:"From 2, each column of end dates needs an end_date." json:"version,omitempty"`
	Currency   string       `json:"currency"`
	Zone       string       `json:"time_zone"`
	IgnoreCase bool         `json:"logins_ignore_case,omitempty"`
	Encoding   string       `json:"encoding,omitempty"`
	Decimal    string       `json:"decimal,omitempty"`
	DateOrder  string       `json:"date_order,omitempty"`
	Empty      []string     `doc:"Values that stand for an empty cell." json:"empty_values,omitempty"`
	Files      []MappedFile `json:"files"`
}

// MappedFile is one exported file or worksheet.
type MappedFile struct {
	File    string         `json:"file"`
	Table   string         `json:"table"`
	Columns []MappedColumn `json:"columns,omitempty"`
}

// MappedColumn is one column of a MappedFile.
type MappedColumn struct {
	Header string            `json:"header"`
	Field  string            `json:"field"`
	Values map[string]string `json:"values,omitempty"` // what each of its values means, if the field has Choices
	End    string            `doc:"last_covered_day or first_uncovered_day." json:"end_date,omitempty"`
}

// ParseMapping reads a mapping file.
func ParseMapping(data []byte) (m Mapping, err error) {
	if len(data) > MaxMapping {
		return m, fmt.Errorf("the mapping is larger than %d KiB: check that it is the right file", MaxMapping>>10)
	}
	text, invalid := charset.Charset{}.Decode(data)
	if invalid != nil {
		return m, fmt.Errorf("the mapping cannot be read: %w: save it as UTF-8", invalid)
	}
	decoder, err := bounded.JSONDecoder([]byte(text))
	if err == nil {
		decoder.DisallowUnknownFields()
		err = decoder.Decode(&m)
	}
	if err != nil {
		return m, fmt.Errorf("the mapping cannot be read: %w", err)
	}
	return m, nil
}

// File returns the mapping as ParseMapping reads it.
func (m *Mapping) File() []byte {
	text, _ := json.MarshalIndent(m, "", "  ") // it has only texts
	return append(text, '\n')
}

// Options says how the files are written.
func (m *Mapping) Options() tabular.Options {
	return tabular.Options{Encoding: m.Encoding, Decimal: m.Decimal, DateOrder: m.DateOrder}
}

// UsualEmptyValues lists what databases write into an export for an empty cell.
func UsualEmptyValues() []string { return []string{"NULL", `\N`} }

// MappedTables lists the tables that a file can be.
func MappedTables() []string {
	return []string{"customers", "accounts", "plans", "subscriptions", "nas", "invoices", "payments", "charges", "sessions",
		"tickets", "equipment"}
}

// derivedFields exist only in a mapping. See mapped.derive.
var derivedFields = map[string][]string{
	"customers": {"status", "company_name"}, "accounts": {"debt"}, "payments": {"direction"}, "charges": {"direction"},
	"plans": {"down_mbps", "up_mbps", "tax_included", "price_without_tax"}, "subscriptions": {"down_mbps", "up_mbps"},
}

// Choices lists what a value of a field can mean. It is nil for a field whose cells are read as they are.
func Choices(field string) []string {
	switch field {
	case "status":
		return []string{"active", "suspended", "blocked", "paused", "closed"}
	case "method":
		return []string{"cash", "bank", "card", "other", "bonus", "adjustment", "transfer"}
	case "kind":
		return []string{"fee", "usage", "other"}
	case "priority":
		return []string{"low", "normal", "high", "urgent"}
	case "direction":
		return []string{"keep", "reverse", "skip"}
	case "period":
		return []string{"1 month", "3 months", "6 months", "1 year", "30 days", "1 week", "1 day"}
	case "service":
		return []string{"internet", "tv", "voice", "partner"}
	case "vendor":
		return []string{"mikrotik", "accel-ppp", "cisco", "juniper", "huawei", "nokia", "coovachilli", "pppd", "pfsense", "generic"}
	case "company", "postpaid", "closed", "unlimited_credit", "speed_unknown", "tax_included",
		"add_on", "net_price", "in_arrears", "calendar", "exit_fee_declines":
		return []string{"yes", "no"}
	}
	return nil
}

// Joins reports whether several columns may make up a field of a table, such as a street and a city.
func Joins(table, field string) bool {
	return field == "note" || table == "customers" && (field == "name" || field == "address")
}

func (m *Mapping) fileOf(table string) *MappedFile {
	if i := slices.IndexFunc(m.Files, func(f MappedFile) bool { return f.Table == table }); i >= 0 {
		return &m.Files[i]
	}
	return nil
}

// servedBy lists the tables that are read from a table's file. The customers' file also gives each customer an account
// and a service, unless those have a file of their own.
func (m *Mapping) servedBy(table string) (list []string) {
	for _, name := range MappedTables() {
		if name == table || table == "customers" && (name == "accounts" || name == "subscriptions") && m.fileOf(name) == nil {
			list = append(list, name)
		}
	}
	return list
}

// Fields lists what the columns of a table's file can be.
func (m *Mapping) Fields(table string) (fields []string) {
	for _, name := range m.servedBy(table) {
		for _, field := range append(tableNamed(name).header(), derivedFields[name]...) {
			implied := field == "source" || name != table && (field == "customer" || field == "account")
			if !implied && !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
	}
	return fields
}

// LeftOut names the files and columns that are not read.
func (m *Mapping) LeftOut() (names []string) {
	for _, f := range m.Files {
		if f.Table == Ignore {
			names = append(names, f.File)
			continue
		}
		for _, c := range f.Columns {
			if c.Field == Ignore {
				names = append(names, f.File+": "+c.Header)
			}
		}
	}
	return names
}

// HasOwnFields reports whether a table's columns can be the operator's own fields.
func HasOwnFields(table string) bool { return table == "customers" || table == "subscriptions" }

// layout has the columns of a file by field.
type layout map[string][]MappedColumn

// layoutAs returns the layout in which a file is read as a table.
func (f *MappedFile) layoutAs(table string) layout {
	l := layout{}
	for _, c := range f.Columns {
		l[c.Field] = append(l[c.Field], c)
	}
	if net := l["price_without_tax"]; net != nil {
		l["price"] = net
	}
	switch {
	case l["id"] != nil:
	case table == "plans":
		l["id"] = l["name"]
	case table != "sessions":
		l["id"] = l["login"]
	}
	if table != f.Table {
		l["customer"], l["account"] = l["id"], l["id"]
	}
	return l
}

func (l layout) schema() (s tabular.Schema) {
	columns := map[string]tabular.Column{}
	for _, list := range l {
		for _, c := range list {
			columns[c.Header] = tabular.Column{Name: c.Header, Required: true, Secret: IsSecret(c.Field),
				Money: isMoney(c.Field)}
		}
	}
	for _, header := range slices.Sorted(maps.Keys(columns)) {
		s.Columns = append(s.Columns, columns[header])
	}
	return s
}

// IsSecret reports whether a field's cells must not be shown.
func IsSecret(field string) bool { return field == "password" || field == "secret" }

func isMoney(field string) bool {
	return field == "debt" || field == "price_without_tax" || slices.ContainsFunc(tables, func(t *table) bool {
		return slices.ContainsFunc(t.columns, func(c column) bool {
			return c.name == field && t.row.FieldByIndex(c.index).Type == reflect.TypeFor[money.Amount]()
		})
	})
}

// MappingQuestion is something that a mapping leaves open or gets wrong.
type MappingQuestion struct {
	File    string   `json:"file,omitempty"`
	Header  string   `json:"header,omitempty"`
	Value   string   `json:"value,omitempty"`
	Field   string   `doc:"The setting, table or field that is missing." json:"field,omitempty"`
	Text    string   `json:"text"`
	Choices []string `json:"choices,omitempty"`
}

// Error names the place, the question and the possible answers.
func (q MappingQuestion) Error() string {
	parts := slices.DeleteFunc([]string{q.File, q.Header, q.Value, q.Field, q.Text}, func(s string) bool { return s == "" })
	if q.Choices == nil {
		return strings.Join(parts, ": ")
	}
	return fmt.Sprintf("%s (%s)", strings.Join(parts, ": "), strings.Join(q.Choices, ", "))
}

// Questions lists what must be answered before the tables can be read.
func (m *Mapping) Questions() (list []MappingQuestion) {
	if money.Currency(m.Currency).Validate() != nil {
		list = append(list, MappingQuestion{Field: "currency", Text: "give the currency's code, such as EUR"})
	}
	if _, err := zones.Load(zones.Latest, m.Zone); err != nil || m.Zone == "" {
		list = append(list, MappingQuestion{Field: "time_zone", Text: "give the branch's time zone, such as Europe/Berlin"})
	}
	if err := m.Options().Validate(); err != nil {
		list = append(list, MappingQuestion{Field: "encoding", Text: strings.ReplaceAll(err.Error(), "--", "")})
	}
	if m.fileOf("customers") == nil {
		list = append(list, MappingQuestion{Text: "choose the file that lists the customers"})
	}
	for i := range m.Files {
		switch f := &m.Files[i]; {
		case f.Table == Ignore:
		case !slices.Contains(MappedTables(), f.Table):
			list = append(list, MappingQuestion{File: f.File, Text: "say what this file holds",
				Choices: append(MappedTables(), Ignore)})
		case m.fileOf(f.Table) != f:
			list = append(list, MappingQuestion{File: f.File, Text: "another file holds the same: join the two, or ignore one"})
		default:
			list = slices.Concat(list, m.missingFields(f), m.openColumns(f))
		}
	}
	return list
}

func (m *Mapping) missingFields(f *MappedFile) (list []MappingQuestion) {
	for _, table := range m.servedBy(f.Table) {
		for _, c := range tableNamed(table).columns {
			needed := table == f.Table && tableNamed(table).needs(c) || c.name == "login"
			if needed && f.layoutAs(table)[c.name] == nil {
				list = append(list, MappingQuestion{File: f.File, Field: c.name, Text: "choose the column that holds this"})
			}
		}
	}
	return list
}

func (m *Mapping) openColumns(f *MappedFile) (list []MappingQuestion) {
	fields, taken := append(m.Fields(f.Table), Ignore), map[string]bool{}
	sameAs := strings.NewReplacer("debt", "balance", "_mbps", "_kbps", "_without_tax", "", "tax_included", "net_price")
	for _, c := range f.Columns {
		ask := func(value, text string, choices []string) {
			list = append(list, MappingQuestion{File: f.File, Header: c.Header, Value: value, Text: text, Choices: choices})
		}
		own := HasOwnFields(f.Table) && OwnKey(c.Field) != ""
		switch choices := Choices(c.Field); {
		case !own && !slices.Contains(fields, c.Field):
			ask("", "say what this column holds", fields)
		case taken[sameAs.Replace(c.Field)] && c.Field != Ignore && !Joins(f.Table, c.Field):
			ask("", "another column holds the same", nil)
		case EndChoices(c.Field) != nil && !slices.Contains(EndChoices(c.Field), m.EndOf(c)):
			ask("", "say in end_date which day this date is", EndChoices(c.Field))
		case choices != nil:
			for _, value := range slices.Sorted(maps.Keys(c.Values)) {
				if !slices.Contains(choices, c.Values[value]) && !slices.Contains(m.Empty, value) {
					ask(value, "say what this value means", choices)
				}
			}
		}
		taken[sameAs.Replace(c.Field)] = true
	}
	return list
}
