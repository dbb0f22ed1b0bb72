package tariff

import (
	"errors"
	"fmt"
	"strings"
)

// Fault is one thing that is wrong with an offering: where, what was found, and
// what to do about it.
type Fault struct {
	Path   string // of the field, as in a file: usage[0].rates[1].price.per
	Value  string
	Remedy string
}

// Error writes path, value and remedy.
func (f *Fault) Error() string { return f.Path + ": " + f.Value + ": " + f.Remedy }

// Faults lists what is wrong, from an error of Validate or of a part that refused
// an offering.
func Faults(err error) []*Fault {
	if err == nil {
		return nil
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var out []*Fault
		for _, e := range joined.Unwrap() {
			out = append(out, Faults(e)...)
		}
		return out
	}
	var f *Fault
	if errors.As(err, &f) {
		return []*Fault{f}
	}
	return nil
}

// maxFaults bounds what is reported of one offering.
const maxFaults = 100

// check collects faults; places lead to what is being looked at. They are made a path only
// where something is wrong.
type check struct {
	faults *[]error
	places [5]place
	deep   int
}

// place is a step of a path, such as rates[%d].
type place struct {
	format string
	at     [2]int
}

func (c check) in(format string, at ...int) check {
	c.places[c.deep].format = format
	copy(c.places[c.deep].at[:], at)
	c.deep++
	return c
}

func (c *check) path(field string) string {
	var b strings.Builder
	for _, p := range c.places[:c.deep] {
		if b.Len() > 0 && !strings.HasPrefix(p.format, "[") {
			b.WriteByte('.')
		}
		switch strings.Count(p.format, "%d") {
		case 0:
			b.WriteString(p.format)
		case 1:
			fmt.Fprintf(&b, p.format, p.at[0])
		default:
			fmt.Fprintf(&b, p.format, p.at[0], p.at[1])
		}
	}
	if b.Len() > 0 && field != "" && !strings.HasPrefix(field, "[") {
		b.WriteByte('.')
	}
	return b.String() + field
}

// need reports field with its value when ok is false. An empty field is the
// place itself.
func (c check) need(ok bool, field string, value any, format string, args ...any) {
	if ok || len(*c.faults) >= maxFaults {
		return
	}
	*c.faults = append(*c.faults, &Fault{c.path(field), fmt.Sprint(value), fmt.Sprintf(format, args...)})
}

func oneOf[T comparable](v T, choices ...T) bool {
	for _, c := range choices {
		if v == c {
			return true
		}
	}
	return false
}
