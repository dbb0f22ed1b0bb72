package ownfields

import (
	"cmp"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
)

// Mask stands for a personal value.
const Mask = "•••"

func line(c *fault.Collector, field, text string) string {
	text = strings.TrimSpace(text)
	c.Need(utf8.RuneCountInString(text) <= maxText, field, "", "the text is too long", "use at most 200 characters")
	c.Need(utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl), field, "",
		"the text contains a control character", "write it on one line")
	c.Need(!strings.Contains(text, Mask), field, "", "this is a masked value",
		"write the whole value, or leave the field out")
	return text
}

// numberForm takes a decimal comma, except before three digits, where it may separate thousands.
var numberForm = regexp.MustCompile(`^-?\d{1,30}(\.\d{1,12}|,\d{1,2}|,\d{4,12})?$`)

// Parse returns a value as it is stored. Its faults quote no value, which may be personal.
func (f *OwnField) Parse(c *fault.Collector, text string) string {
	field := Prefix + f.Key
	if text = line(c, field, text); text == "" {
		return ""
	}
	switch f.Kind {
	case Number:
		if numberForm.MatchString(text) {
			n, _ := new(big.Rat).SetString(strings.Replace(text, ",", ".", 1))
			places, _ := n.FloatPrec()
			return n.FloatString(places)
		}
		c.Add(fault.Bad(field, "", "not a number", "write a number such as 12 or 1250.5"))
	case Date:
		if days, err := strconv.Atoi(text); err == nil && days >= 10_000 && days <= 80_000 { // a workbook's date cell
			return time.Date(1899, time.December, 30+days, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		}
		for _, layout := range []string{time.DateOnly, time.DateTime, "2006-01-02T15:04:05", "2.1.2006"} {
			if day, err := time.Parse(layout, text); err == nil {
				return day.Format(time.DateOnly)
			}
		}
		c.Add(fault.Bad(field, "", "not a date", "write a date such as 2027-01-31"))
	case Choice:
		if i := slices.IndexFunc(f.Choices, func(choice string) bool { return Fold(choice) == Fold(text) }); i >= 0 {
			return f.Choices[i]
		}
		c.Add(fault.Bad(field, "", "the value is not one of the choices", "use one of "+strings.Join(f.Choices, ", ")))
	}
	return text
}

// Fold is the form in which values are compared and searched.
func Fold(value string) string { return strings.ToLower(strings.Join(strings.Fields(value), " ")) }

// Unknown is the fault for a key that names no field of the customer or service.
func Unknown(key string) error {
	return fault.Bad(Prefix+key, "", "there is no such field here", "add it under Settings, Own fields, or check its key")
}

// Values are those of one customer or service, by key.
type Values struct {
	Plain    map[string]string `json:"Plain"`
	Personal map[string]string `json:"Personal"`
}

// Get returns a value of either kind.
func (v Values) Get(key string) string { return cmp.Or(v.Plain[key], v.Personal[key]) }

// With returns a copy of a map in which a key has a value, or none if that is empty.
func With(values map[string]string, key, value string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, values)
	if out[key] = value; value == "" {
		delete(out, key)
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

// Apply returns the values after checked changes. An empty value removes one. A stored one is always accepted again.
func (l List) Apply(c *fault.Collector, v Values, changes map[string]string) Values {
	if len(changes) > maxFields {
		c.Add(fault.Bad("fields", "", "the list is too long", "give at most 50"))
		return v
	}
	for _, key := range slices.Sorted(maps.Keys(changes)) {
		switch f, text := l.Find(key), changes[key]; {
		case f == nil:
			c.Add(Unknown(key))
		case text == v.Get(key):
		case f.Retired && text != "":
			c.Add(fault.Bad(Prefix+key, "", "the field is no longer used", "leave it empty"))
		case f.Personal:
			v.Personal = With(v.Personal, key, f.Parse(c, text))
		default:
			v.Plain = With(v.Plain, key, f.Parse(c, text))
		}
	}
	return v
}

// Fill is Apply for an import: it takes the cells of the list's fields that have no value yet.
func (l List) Fill(c *fault.Collector, v Values, cells map[string]string) Values {
	cells = maps.Clone(cells)
	maps.DeleteFunc(cells, func(key, _ string) bool { return l.Find(key) == nil || v.Get(key) != "" })
	return l.Apply(c, v, cells)
}

// Masked returns personal values as staff see them.
func Masked(values map[string]string) map[string]string {
	out := maps.Clone(values)
	for key := range out {
		out[key] = Mask
	}
	return out
}
