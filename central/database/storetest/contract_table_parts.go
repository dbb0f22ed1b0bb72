package storetest

import (
	"context"
	"encoding/hex"
	"fmt"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/internal/pure/tariff"
)

// testCatalogTableParts publishes a table that no row carries: regions get its parts, in
// order and before the offering that names the whole, new regions too.
func testCatalogTableParts(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	destinations := []tariff.Destination{{Zone: "home", Prefixes: []string{"+49"}}, {Zone: "ported"}}
	for i := range 3000 {
		destinations[1].Prefixes = append(destinations[1].Prefixes, fmt.Sprintf("+4915%06d", i))
	}
	table, err := store.Run(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (catalog.Table, error) {
		return w.Catalog.PublishTableTx(ctx, tx, "plan", destinations)
	})
	w.must(err)
	o := callsBy("plan")
	o.Usage[0].Destinations[0].Zone, o.Usage[0].Rates[1].Zone = "own", "own"
	list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	stored, err := w.Catalog.Tables(w.Ctx, "", 0, 10)
	w.must(err)
	if len(stored) != 1 || stored[0].Hash != table.Hash || stored[0].Table.Hash() != table.Hash || list[0].Usage[0].TableHash != hex.EncodeToString(table.Hash[:]) {
		t.Error("the table is not stored, or not named, by its content")
	}
	w.Region("south")
	w.Drain()
	for _, region := range []string{"north", "south"} {
		rows, err := w.Sequencer.Rows(w.Ctx, region, 0, 100)
		w.must(err)
		sums, named := map[uint32][32]byte{}, 0
		for i := range rows {
			entity, err := rows[i].Decode()
			w.must(err)
			switch e := entity.(type) {
			case *tariff.Table:
				if e.Part == nil || e.Part.Of != 2 || rows[i].ID != e.Key() || e.Part.Whole != list[0].Usage[0].TableHash || len(rows[i].Body) > 32_000 {
					t.Fatalf("%s: row %s of %d octets, part %+v", region, rows[i].ID, len(rows[i].Body), e.Part)
				}
				sums[e.Part.Number] = e.Sum()
			case *tariff.Offering:
				if e.Usage[0].Table != "" {
					named++
					if tariff.JoinedHash([][32]byte{sums[1], sums[2]}) != table.Hash {
						t.Errorf("%s: the offering comes before the whole table", region)
					}
				}
			}
		}
		if len(sums) != 2 || named != 1 {
			t.Errorf("%s: %d parts, %d offerings that name them", region, len(sums), named)
		}
	}
	w.oldTable()
}

// oldTable looks at a table that a build of before 2026-12-23 published, whose rows were longer:
// new regions get it under the name that offerings know it by, and it is not published again.
func (w *World) oldTable() {
	w.T.Helper()
	const hash = "aac774ccd478ab8c540a5f24892660597b59b431442331b627d06f0612ffe142"
	old := catalog.Table{Table: tariff.Table{ID: "ported", Version: 1, Destinations: []tariff.Destination{{Zone: "country", Prefixes: []string{"+49"}}, {Zone: "a"}, {Zone: "b"}, {Zone: "c"}}}, PublishedAt: 1}
	for i := range 59_999 {
		d := &old.Table.Destinations[1+i%3]
		d.Prefixes = append(d.Prefixes, fmt.Sprintf("+4915%07d", i))
	}
	_, err := hex.Decode(old.Hash[:], []byte(hash))
	w.must(err)
	again, err := store.Run(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (catalog.Table, error) {
		if err := w.Backend.Catalog(tx).InsertTable(ctx, old); err != nil {
			return old, err
		}
		return w.Catalog.PublishTableTx(ctx, tx, "ported", old.Table.Destinations)
	})
	w.must(err)
	if again.Table.Version != 1 || again.Hash != old.Hash {
		w.T.Errorf("it was published again as version %d", again.Table.Version)
	}
	w.Region("west")
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "west", 0, 100)
	w.must(err)
	parts := 0
	for i := range rows {
		entity, err := rows[i].Decode()
		w.must(err)
		if e, ok := entity.(*tariff.Table); ok && e.ID == "ported" {
			if parts++; e.Part == nil || e.Part.Whole != hash {
				w.T.Errorf("row %s is of another table", rows[i].ID)
			}
		}
	}
	if parts != 2 {
		w.T.Errorf("a new region gets %d rows of it, want 2", parts)
	}
}
