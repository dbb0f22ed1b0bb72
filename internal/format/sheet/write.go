package sheet

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// lineWidth is the column at which Write wraps a list of values.
const lineWidth = 120

// Write returns an offering as a YAML document that Read turns into the same offering. It leaves out the fields that
// publishing sets: the version, the zone data, and the version and hash of a shared table.
func Write(o *tariff.Offering) []byte {
	w := &writer{o: o, tables: map[string]*table{}}
	lang := language()
	for i := range lang {
		w.tables[lang[i].name] = &lang[i]
	}
	return []byte(strings.Join(w.record(w.tables["offering"], reflect.ValueOf(o).Elem(), ""), "\n") + "\n")
}

// writer encodes an offering by the table of fields that the reader decodes it with.
type writer struct {
	o      *tariff.Offering
	tables map[string]*table
}

// record returns the lines of a mapping, without indentation.
func (w *writer) record(t *table, v reflect.Value, unit tariff.Unit) (lines []string) {
	unit, index := w.unit(v, unit), jsonFields(v.Type())
	for i := range t.fields {
		f := &t.fields[i]
		if f.form == csvFile { // its rows are among the destinations
			continue
		}
		if f.setBy != "" && plainShares(v) {
			continue
		}
		value := v.FieldByIndex(index[f.name])
		if !f.always() && (value.IsZero() || f.many && value.Len() == 0) {
			continue
		}
		value = reflect.Indirect(value)
		switch {
		case f.form == record:
			lines = append(lines, w.nested(f, value, unit)...)
		case f.many:
			lines = append(lines, w.values(f, value, unit)...)
		case f.form == threshold && v.Interface().(tariff.Threshold).Metric == tariff.UsedPercent:
			lines = append(lines, f.name+": "+percentText(value.Int()))
		default:
			lines = append(lines, f.name+": "+w.scalar(f, value, unit))
		}
	}
	return lines
}

// nested returns the lines of a field that holds a mapping or a list of mappings.
func (w *writer) nested(f *field, v reflect.Value, unit tariff.Unit) []string {
	lines := []string{f.name + ":"}
	add := func(item reflect.Value, first, rest string) {
		inner := w.record(w.tables[f.of], item, unit)
		if len(inner) == 0 {
			inner = []string{"{}"}
		}
		for _, line := range inner {
			lines, first = append(lines, first+line), rest
		}
	}
	switch {
	case !f.many:
		add(v, "  ", "  ")
	case v.Len() == 0:
		lines[0] += " []"
	default:
		for i := range v.Len() {
			add(v.Index(i), "  - ", "    ")
		}
	}
	return lines
}

// values returns the lines of a list of scalars.
func (w *writer) values(f *field, v reflect.Value, unit tariff.Unit) (lines []string) {
	line := f.name + ": ["
	for i := range v.Len() {
		item := w.scalar(f, v.Index(i), unit)
		switch {
		case i == 0:
			line += item
		case len(line)+len(item) > lineWidth-12:
			lines, line = append(lines, line+","), "  "+item
		default:
			line += ", " + item
		}
	}
	return append(lines, line+"]")
}

// unit returns the unit in which the reader will take the quantities of a record.
func (w *writer) unit(v reflect.Value, above tariff.Unit) tariff.Unit {
	switch x := v.Interface().(type) {
	case tariff.Usage:
		return x.Unit
	case tariff.Allowance:
		return x.Unit
	case tariff.Threshold:
		return w.balanceUnit(x.On)
	case tariff.Action:
		return w.balanceUnit(x.Balance)
	case tariff.Reservation:
		for i := range w.o.Usage {
			if u := &w.o.Usage[i]; (u.Service == "" || u.Service == w.o.Service) && (u.Unit == tariff.Bytes || u.Unit == tariff.Seconds) {
				return u.Unit
			}
		}
		return tariff.Bytes
	}
	return above
}

func (w *writer) balanceUnit(name string) tariff.Unit {
	if name == tariff.MoneyBalance {
		return tariff.Money
	}
	if a := w.o.Allowance(name); a != nil {
		return a.Unit
	}
	if i := slices.IndexFunc(w.o.Usage, func(u tariff.Usage) bool { return u.Name == name }); i >= 0 {
		return w.o.Usage[i].Unit
	}
	return ""
}

func (w *writer) scalar(f *field, v reflect.Value, unit tariff.Unit) string {
	switch f.form {
	case count:
		return strconv.FormatInt(v.Int(), 10)
	case yesNo:
		return strconv.FormatBool(v.Bool())
	case amount:
		return money.Amount(v.Int()).String()
	case instant:
		return InstantText(v.Int(), w.o.Zone)
	case clock:
		return strconv.Quote(clockText(v.Int()))
	case span:
		return Quantity(v.Int(), tariff.Seconds)
	case speed:
		return largest(v.Int(), []suffix{{"Gbit", 1e9}, {"Mbit", 1e6}, {"kbit", 1e3}}, "bit")
	case percent:
		return percentText(v.Int())
	case price:
		return exactPrice(v.Interface().(tariff.Price), unit)
	case ratio:
		r := v.Interface().(tariff.Ratio)
		return strings.TrimSuffix(strconv.FormatInt(r.Num, 10)+"/"+strconv.FormatInt(r.Den, 10), "/1")
	case period:
		return periodText(v.Interface().(tariff.Period))
	case measure, threshold:
		return Quantity(v.Int(), unit)
	case date:
		return v.String()
	default:
		return Scalar(v.String())
	}
}

// exactPrice returns the shortest usual form of a price that is read as the same amount and quantity.
func exactPrice(p tariff.Price, unit tariff.Unit) string {
	for _, text := range []string{PriceText(p, unit, ""), p.Amount.String()} {
		if back, err := parsePrice(text, unit); err == nil && back == p && !strings.Contains(text, " ") {
			return text
		}
	}
	return p.Amount.String() + " per " + Quantity(p.Per, unit)
}

// InstantText returns a Unix time as a catalog file with that zone has it: a date if the time starts a day in the
// zone, otherwise RFC 3339.
func InstantText(at int64, zone string) string {
	t := time.Unix(at, 0).UTC()
	location, err := zones.Load(zones.Latest, zone)
	if zone == "" || err != nil {
		return t.Format(time.RFC3339)
	}
	r := &reader{root: &node{entries: []entry{{key: "zone", value: &node{text: zone}}}}}
	day, start := t.In(location).Format(time.DateOnly), int64(0)
	if r.plainDate(nil, "", day, reflect.ValueOf(&start).Elem()) && start == at {
		return day
	}
	local := t.In(location).Format(time.RFC3339)
	if back, err := parseInstant(local); err == nil && back == at { // RFC 3339 cannot write an offset with seconds
		return local
	}
	return t.Format(time.RFC3339)
}

// bareText matches text that is safe without quotes, in a mapping and in a list.
var bareText = regexp.MustCompile(`^\pL[\pL\pN_/]*([ -][\pL\pN_/]+)*$`)

// Scalar returns text as a YAML scalar of one line that Read takes as exactly that text. Bytes that are not UTF-8
// become U+FFFD.
func Scalar(text string) string {
	reserved := []string{"true", "false", "null", "yes", "no", "on", "off", "y", "n"}
	if bareText.MatchString(text) && !slices.Contains(reserved, strings.ToLower(text)) {
		return text
	}
	quoted := strconv.Quote(strings.ToValidUTF8(text, "\ufffd"))
	// The nesting limit and Inline look at the raw document, inside quotes too.
	if deepest(quoted+"[") > 1 || strings.Contains(quoted, "prefixes_csv") {
		return strings.NewReplacer("[", `\x5b`, "{", `\x7b`, "-", `\x2d`, "?", `\x3f`, "_", `\x5f`).Replace(quoted)
	}
	return quoted
}
