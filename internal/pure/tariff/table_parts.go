package tariff

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// MaxTableParts bounds the parts of a table.
const MaxTableParts = 1000

const (
	// shortRow is the most octets of a table's row: a slow line carries one in a second.
	shortRow = MaxPartOctets / 32

	partPrefixes = 40_000 // the most in a part
	zoneOctets   = 40     // of JSON around a zone's prefixes
)

// TablePart says which part of a version of a table this is.
type TablePart struct {
	Number uint32 `json:"number"` // from 1, in the order of the prefixes
	Of     uint32 `json:"of"`
	Whole  string `json:"whole"` // Table.Hash of the whole, in hex
}

// Rows cuts a table into what the feed carries: the table, or parts of it, each a table of
// its own, which name the whole by its content. Rows are short, and longer where there would
// be more of them than there may be. The parts' prefixes are in order, digit by digit,
// through all of them.
func (t *Table) Rows() []Table {
	for octets := shortRow; ; octets *= 2 {
		if list := t.cut(octets); len(list) <= MaxTableParts || octets >= MaxPartOctets {
			return list
		}
	}
}

// RowsOf are the rows of a version that was published with a hash, nil when it was not: until
// 2026-12-23 all rows were as long as they may be.
func (t *Table) RowsOf(hash [32]byte) []Table {
	for _, cut := range []func() []Table{t.Rows, func() []Table { return t.cut(MaxPartOctets) }} {
		if list := cut(); hashOf(list) == hash {
			return list
		}
	}
	return nil
}

// cut cuts a table into rows of at most so many octets.
func (t *Table) cut(octets int) []Table {
	n := 0
	for i := range t.Destinations {
		n += len(t.Destinations[i].Prefixes)
	}
	if t.Part != nil || n <= MaxPartPrefixes && len(t.json()) <= octets {
		return []Table{*t}
	}
	list := t.split(octets / 5 * 4) // short of it, for the JSON around
	sum := hashOf(list)
	for i := range list {
		list[i].Part.Whole = hex.EncodeToString(sum[:])
	}
	return list
}

// split cuts a table into parts that do not name the whole yet, each filled up to so many octets.
func (t *Table) split(full int) []Table {
	type line struct {
		prefix string
		zone   int
	}
	var lines []line
	for zone := range t.Destinations {
		for _, prefix := range t.Destinations[zone].Prefixes {
			lines = append(lines, line{prefix, zone})
		}
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Or(comparePrefixes(a.prefix, b.prefix), cmp.Compare(a.zone, b.zone)) })
	var out []Table
	at, count, octets := map[int]int{}, 0, 0 // of the last part
	for _, l := range lines {
		zone := t.Destinations[l.zone].Zone
		if len(out) == 0 || count == partPrefixes || octets > full {
			out = append(out, Table{ID: t.ID, Version: t.Version, Part: &TablePart{Number: uint32(len(out) + 1)}})
			clear(at)
			count, octets = 0, 0
		}
		p := &out[len(out)-1]
		k, has := at[l.zone]
		if !has {
			k = len(p.Destinations)
			at[l.zone] = k
			p.Destinations = append(p.Destinations, Destination{Zone: zone})
			octets += zoneOctets + 6*len(zone) // as JSON may escape it
		}
		p.Destinations[k].Prefixes = append(p.Destinations[k].Prefixes, l.prefix)
		count, octets = count+1, octets+len(l.prefix)+3
	}
	for i := range out {
		out[i].Part.Of = uint32(len(out))
	}
	return out
}

// comparePrefixes orders prefixes digit by digit, + after the digits, a shorter one
// before those that it begins: as rating.Prefixes lie.
func comparePrefixes(a, b string) int {
	for i := range min(len(a), len(b)) {
		if x, y := a[i], b[i]; x != y {
			switch {
			case x == '+':
				return 1
			case y == '+':
				return -1
			}
			return cmp.Compare(x, y)
		}
	}
	return cmp.Compare(len(a), len(b))
}

// Sum is the SHA-256 of a part's canonical content without the whole's, of which it is
// a part.
func (t *Table) Sum() [32]byte {
	own := *t
	if t.Part != nil {
		own.Part = &TablePart{Number: t.Part.Number, Of: t.Part.Of}
	}
	return own.canonicalHash()
}

// hashOf is the hash of a table by its rows.
func hashOf(list []Table) [32]byte {
	if len(list) == 1 && list[0].Part == nil {
		return list[0].canonicalHash()
	}
	sums := make([][32]byte, len(list))
	for i := range list {
		sums[i] = list[i].Sum()
	}
	return JoinedHash(sums)
}

// JoinedHash is Table.Hash of a table by the sums of its parts, in their order.
func JoinedHash(sums [][32]byte) [32]byte {
	h := []byte{partsFormat}
	for i := range sums {
		h = append(h, sums[i][:]...)
	}
	return sha256.Sum256(h)
}

// partsFormat tells the hash of a table in parts from that of one without.
const partsFormat = 2
