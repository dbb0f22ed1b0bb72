package tariff

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/invariant"
)

// Bounds of a shared table: a national numbering plan with its ported numbers.
const (
	MaxTablePrefixes = 1_000_000
	MaxTableOctets   = 20_000_000 // of its JSON
)

// Bounds of what one row of the feed and one command of the log carry well: a table, or
// a part of one that is larger.
const (
	MaxPartPrefixes = 50_000
	MaxPartOctets   = 1_000_000
)

// Table is a version of a table of destinations that offerings share. A version never
// changes: publishing an offering takes the newest and says so, by version and hash.
type Table struct {
	ID           string        `json:"id"`
	Version      uint32        `json:"version"`
	Part         *TablePart    `json:"part,omitempty"` // nil = it is whole
	Destinations []Destination `json:"destinations"`
}

// Validate reports every fault, each a *Fault.
func (t *Table) Validate() error {
	var faults []error
	c := check{faults: &faults}
	c.need(t.ID != "" && len(t.ID) <= maxName && !strings.ContainsAny(t.ID, "/@"), "id", t.ID, "give 1 to 64 characters without / and @")
	c.need(t.Version > 0, "version", t.Version, "versions are numbered from 1")
	n := 0
	for i := range t.Destinations {
		n += len(t.Destinations[i].Prefixes)
	}
	prefixes, octets := MaxTablePrefixes, MaxTableOctets
	if p := t.Part; p != nil {
		prefixes, octets = MaxPartPrefixes, MaxPartOctets
		c.need(p.Number > 0 && p.Number <= p.Of && p.Of <= MaxTableParts, "part", p.Number, "parts are numbered from 1, at most %d", MaxTableParts)
		c.need(len(p.Whole) == 2*sha256.Size, "part", p.Whole, "give the hash of the whole table")
	}
	c.need(n > 0, "destinations", "absent", "give at least one prefix")
	c.need(n <= prefixes, "destinations", n, "use at most %d prefixes: remove those that a shorter prefix of the same zone already covers", prefixes)
	validateZones(c, t.Destinations, make(map[string]bool, n), map[string]bool{})
	if n <= prefixes {
		size := len(t.json())
		c.need(size <= octets, "destinations", size, "the table may take at most %d bytes as JSON: shorten the zone names", octets)
	}
	return errors.Join(faults...)
}

func (t *Table) json() []byte {
	b, err := json.Marshal(t)
	invariant.Check(err == nil, "table %s: %v", t.ID, err) // the types hold nothing that JSON lacks
	return b
}

// Hash is what offerings name the version by: the SHA-256 of its canonical content, or of
// that of its parts.
func (t *Table) Hash() [32]byte { return hashOf(t.Rows()) }

// Content is the SHA-256 of a row's canonical content, in hex.
func (t *Table) Content() string {
	h := t.canonicalHash()
	return hex.EncodeToString(h[:])
}

func (t *Table) canonicalHash() [32]byte {
	var w canon.Writer
	t.AppendCanonical(&w)
	return sha256.Sum256(w.B)
}

const tableFormat = 1

// AppendCanonical writes the table in canonical form: JSON of the fields in the order
// of their declaration.
func (t *Table) AppendCanonical(w *canon.Writer) {
	w.Byte(tableFormat)
	w.Bytes(t.json())
}

// ReadTable reads what AppendCanonical wrote.
func ReadTable(r *canon.Reader) *Table {
	if v := r.Byte(); v != tableFormat {
		r.Fail("table format %d is not known", v)
	}
	t := &Table{}
	d := json.NewDecoder(bytes.NewReader(r.Bytes()))
	d.DisallowUnknownFields()
	if r.Err() != nil {
		return t
	}
	if err := d.Decode(t); err != nil {
		r.Fail("table: %v", err)
	}
	return t
}

// Key names the table, or the part of one.
func (t *Table) Key() string {
	if t.Part != nil {
		return PartKey(t.ID, t.Version, t.Part.Number)
	}
	return TableKey(t.ID, t.Version)
}

// PartKey names a part of a version of a table, "id@version/number".
func PartKey(id string, version, number uint32) string {
	return fmt.Sprintf("%s@%d/%d", id, version, number)
}

// TableKey names a version of a table, "id@version".
func TableKey(id string, version uint32) string { return fmt.Sprintf("%s@%d", id, version) }

// TableKey names the table that the component's destinations are in: a version, once
// published; "" = none.
func (u *Usage) TableKey() string {
	if u.Table == "" || u.TableVersion == 0 {
		return u.Table
	}
	return TableKey(u.Table, u.TableVersion)
}
