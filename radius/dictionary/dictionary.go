// Package dictionary gives RADIUS attributes their names and types. It reads dictionaries in the format of FreeRADIUS 3,
// encodes an attribute from text, and prints encoded attributes by name. Everything here is pure.
package dictionary

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// ID identifies an attribute on the wire. Vendor is 0 for a standard attribute.
type ID struct{ Vendor, Number uint32 }

// Attribute is the definition of one attribute. It is read-only.
type Attribute struct {
	ID
	Name       string
	Type       string // as dictionaries write it, in lower case
	Tagged     bool   // RFC 2868 section 3
	Unsendable string // why this package cannot encode it; "" if it can

	format format
	nested bool // part of a TLV or an extended attribute, so its ID means nothing
}

// format is how a vendor lays out its attributes: the octets of the type and length fields, and whether a continuation
// octet follows.
type format struct {
	typeLen, lengthLen int
	continued          bool
}

// Value is a name for a number of an integer attribute.
type Value struct {
	Name   string
	Number uint64
}

// Dictionary is a set of definitions. Names are matched without regard to case. It is read-only.
type Dictionary struct {
	byName map[string]*Attribute
	byID   map[ID]*Attribute
	values map[string][]Value // by attribute name in lower case
}

func empty() *Dictionary {
	return &Dictionary{byName: map[string]*Attribute{}, byID: map[ID]*Attribute{}, values: map[string][]Value{}}
}

//go:embed builtin.dictionary
var builtinText string

var builtin = sync.OnceValue(func() *Dictionary {
	d, err := Parse(builtinText)
	if err != nil {
		panic("the built-in dictionary: " + err.Error())
	}
	return d
})

// Builtin returns the standard attributes and those of the vendors that have a built-in profile.
func Builtin() *Dictionary { return builtin() }

// With returns a dictionary that also has the definitions of another. A name that both define keeps its definition in
// d, and it is an error if the two give it different numbers.
func (d *Dictionary) With(other *Dictionary) (*Dictionary, error) {
	out := &Dictionary{byName: maps.Clone(d.byName), byID: maps.Clone(d.byID), values: maps.Clone(d.values)}
	for _, a := range other.Attributes() {
		if err := out.add(a); err != nil {
			return nil, err
		}
	}
	for name, values := range other.values {
		out.values[name] = slices.Concat(out.values[name], values)
	}
	return out, nil
}

func (d *Dictionary) add(a *Attribute) error {
	key := strings.ToLower(a.Name)
	if old := d.byName[key]; old != nil {
		if old.ID != a.ID && !old.nested && !a.nested {
			return fmt.Errorf("%s is already defined as attribute %d of vendor %d: rename or remove it", a.Name, old.Number, old.Vendor)
		}
		return nil
	}
	d.byName[key] = a
	if d.byID[a.ID] == nil && !a.nested {
		d.byID[a.ID] = a
	}
	return nil
}

// Lookup finds an attribute by name, or returns nil.
func (d *Dictionary) Lookup(name string) *Attribute { return d.byName[strings.ToLower(name)] }

// Attributes lists the definitions by name.
func (d *Dictionary) Attributes() []*Attribute {
	return slices.SortedFunc(maps.Values(d.byName), func(a, b *Attribute) int { return cmp.Compare(a.Name, b.Name) })
}

// Values lists the named values of an attribute.
func (d *Dictionary) Values(a *Attribute) []Value { return d.values[strings.ToLower(a.Name)] }
