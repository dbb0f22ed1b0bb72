package flowrule

import (
	"maps"
	"net/netip"
	"slices"

	"meridian/internal/pure/feed"
)

// KindTable is a Table, of one region or of all.
const KindTable feed.SettingKind = "traffic-classes"

// DefaultClass is the class of an address that no table names.
const DefaultClass = "world"

// Limits of a table.
const (
	MaxPrefixes = 100_000
	MaxClasses  = 32
	MaxFile     = 8 << 20 // bytes
)

// Table gives each far address a class, from a time until the next table's.
type Table struct {
	Region  string              `json:"region,omitempty"`
	From    int64               `json:"from"` // Unix seconds
	Default string              `json:"default"`
	Classes map[string][]string `json:"classes"` // the prefixes of each
}

// Classifier is a Table made for look-ups.
type Classifier struct {
	names []string
	index *Index
}

// Classifier compiles the table.
func (t *Table) Classifier() *Classifier {
	c, values := &Classifier{names: []string{t.Default}}, map[netip.Prefix]uint8{}
	for _, class := range slices.Sorted(maps.Keys(t.Classes)) {
		for _, text := range t.Classes[class] {
			if p, err := ParsePrefix(text); err == nil { // the centre has checked it
				values[p] = uint8(len(c.names))
			}
		}
		c.names = append(c.names, class)
	}
	c.index = NewIndex(values)
	return c
}

// Class returns the class of an address.
func (c *Classifier) Class(a netip.Addr) string { return c.names[c.index.Find(a)] }
