package tariff

import (
	"encoding/hex"
	"fmt"
	"testing"
)

// ported is a numbering plan of n prefixes, by turns of three operators.
func ported(n int) *Table {
	t := &Table{ID: "ported", Version: 1, Destinations: []Destination{{Zone: "country", Prefixes: []string{"+49"}}, {Zone: "a"}, {Zone: "b"}, {Zone: "c"}}}
	for i := range n - 1 {
		d := &t.Destinations[1+i%3]
		d.Prefixes = append(d.Prefixes, fmt.Sprintf("+4915%07d", i))
	}
	return t
}

// A row of a table is short enough that a slow line carries others soon, however long the
// table is; one with very many zones has longer rows rather than more than there may be.
func TestRowsOfATableAreShort(t *testing.T) {
	mixed := ported(10)
	for i := range 2_000 {
		mixed.Destinations = append(mixed.Destinations, Destination{Zone: fmt.Sprintf("%064d", i)})
	}
	for i := range 70_000 {
		d := &mixed.Destinations[4+i%2_000]
		d.Prefixes = append(d.Prefixes, fmt.Sprintf("+50%07d", i))
	}
	for _, c := range []struct {
		what  string
		table *Table
		most  int
	}{{"small", ported(100), 32_000}, {"middle", ported(45_000), 32_000}, {"at the bound", ported(MaxTablePrefixes), 32_000}, {"of many zones", mixed, 64_000}} {
		rows, prefixes := c.table.Rows(), 0
		for i := range rows {
			if size := len(rows[i].json()); size > c.most {
				t.Errorf("%s: row %d of %d has %d octets, want at most %d", c.what, i+1, len(rows), size, c.most)
			}
			if err := rows[i].Validate(); err != nil {
				t.Fatalf("%s: row %d: %v", c.what, i+1, err)
			}
			for _, d := range rows[i].Destinations {
				prefixes += len(d.Prefixes)
			}
		}
		want := 0
		for _, d := range c.table.Destinations {
			want += len(d.Prefixes)
		}
		if prefixes != want {
			t.Errorf("%s: %d prefixes, want %d", c.what, prefixes, want)
		}
	}
}

// Offerings and regions know a table by the hash that it was published with: one of before
// 2026-12-23 is cut as it was.
func TestRowsOfAnOldTableAreAsTheyWere(t *testing.T) {
	for _, c := range []struct {
		prefixes int
		hash     string // by the build of then
		rows     int
	}{
		{2_000, "3117db8abbea0a8ea378ab37a9fe588a67ca17db42f63d50e0c9bbfb1db5c4e4", 1},
		{45_000, "3bd57ffb348d830bd1d40a8ac82274602a2b299582800a6999d31026555d1ef9", 1},
		{60_000, "aac774ccd478ab8c540a5f24892660597b59b431442331b627d06f0612ffe142", 2},
	} {
		var hash [32]byte
		if _, err := hex.Decode(hash[:], []byte(c.hash)); err != nil {
			t.Fatal(err)
		}
		table := ported(c.prefixes)
		rows := table.RowsOf(hash)
		if len(rows) != c.rows {
			t.Fatalf("%d prefixes are cut into %d rows, want %d", c.prefixes, len(rows), c.rows)
		}
		if part := rows[0].Part; part != nil && part.Whole != c.hash || part == nil && rows[0].Content() != c.hash {
			t.Errorf("%d prefixes: the rows name another table", c.prefixes)
		}
		if now := table.Hash(); len(table.RowsOf(now)) != len(table.Rows()) {
			t.Errorf("%d prefixes: a table of now is not cut as it was", c.prefixes)
		}
	}
	if rows := ported(10).RowsOf([32]byte{1}); rows != nil {
		t.Error("another table has rows")
	}
}
