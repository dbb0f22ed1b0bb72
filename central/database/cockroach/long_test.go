package cockroach_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// TestLongTables: a table of twenty megabytes, and what its feed rows of a megabyte come
// to, go in messages that CockroachDB takes (the proxy cuts off who sends more).
//
//meridian:deep
//meridian:norace
func TestLongTables(t *testing.T) {
	proxy := testdb.NewProxy(t, testdb.Used(t))
	cfg := cockroach.DefaultConfig()
	cfg.IdleInTx = 10 * time.Minute // between two statements the test goes through twenty megabytes
	db := open(t, proxy.URL(), cfg)
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	const pieces = 20
	long := catalog.Table{Table: tariff.Table{ID: "long", Version: 2}, PublishedAt: 7}
	var changes []feed.Change
	for i := range pieces {
		zone := strings.Repeat("ä", tariff.MaxPartOctets/2-i) // two octets each: pieces end within one
		long.Table.Destinations = append(long.Table.Destinations, tariff.Destination{Zone: zone, Prefixes: []string{fmt.Sprint("+", i)}})
		changes = append(changes, feed.Change{Region: "north", Kind: feedrow.KindTable, ID: fmt.Sprintf("long@2/%02d", i), Version: 1, Body: []byte(zone)})
	}
	short := catalog.Table{Table: tariff.Table{ID: "long", Version: 1, Destinations: []tariff.Destination{{Zone: "a", Prefixes: []string{"+1"}}}}}
	long.Hash, short.Hash = long.Table.Hash(), short.Table.Hash()
	do := func(what string, fn func(ctx context.Context, tx store.Tx) error) {
		t.Helper()
		if err := db.Do(t.Context(), what, fn); err != nil {
			t.Fatal(err)
		}
	}
	do("publish", func(ctx context.Context, tx store.Tx) error {
		for _, v := range []catalog.Table{short, long} {
			if err := db.Catalog(tx).InsertTable(ctx, v); err != nil {
				return err
			}
		}
		if err := db.Feed(tx).CreateHead(ctx, "north"); err != nil {
			return err
		}
		return db.Feed(tx).Append(ctx, changes)
	})
	do("number", func(ctx context.Context, tx store.Tx) error {
		waiting, _, err := db.Feed(tx).Pending(ctx, "north", feed.Urgent, 1000)
		if err != nil {
			return err
		}
		return db.Feed(tx).Number(ctx, "north", 0, waiting)
	})
	do("read", func(ctx context.Context, tx store.Tx) error {
		latest, err := db.Catalog(tx).LatestTables(ctx, []string{"long"})
		if err != nil {
			return err
		}
		all, err := db.Catalog(tx).Tables(ctx, "", 0, 10)
		if err != nil {
			return err
		}
		if len(latest) != 1 || len(all) != 2 || latest[0].Table.Hash() != long.Hash || latest[0].Hash != long.Hash || all[0].Table.Hash() != short.Hash || all[1].Table.Hash() != long.Hash {
			t.Errorf("%d newest and %d tables came back, or not as they were", len(latest), len(all))
		}
		rows, err := db.Feed(tx).Rows(ctx, "north", 0, 1000)
		if len(rows) != pieces {
			t.Errorf("%d feed rows, want %d", len(rows), pieces)
		}
		for i, r := range rows {
			if r.Number != uint64(i)+1 || r.ID != changes[i].ID || string(r.Body) != string(changes[i].Body) {
				t.Errorf("row %d is %d, %s of %d octets", i, r.Number, r.ID, len(r.Body))
			}
		}
		return err
	})
}

// TestLongFeedRowsAreReadInPieces: of forty rows of a megabyte 32 are read at once, without
// a number and with one.
//
//meridian:deep
//meridian:norace
func TestLongFeedRowsAreReadInPieces(t *testing.T) {
	db := open(t, testdb.Used(t), cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	changes := make([]feed.Change, 40)
	for i := range changes {
		changes[i] = feed.Change{Region: "north", Kind: feedrow.KindTable, ID: fmt.Sprintf("long@1/%02d", i), Version: 1, Body: make([]byte, 1<<20)}
	}
	err := db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		st := db.Feed(tx)
		if err := st.CreateHead(ctx, "north"); err != nil {
			return err
		}
		if err := st.Append(ctx, changes); err != nil {
			return err
		}
		waiting, more, err := st.Pending(ctx, "north", feed.Urgent, 1000)
		if err != nil || !more || len(waiting) != 32 || waiting[31].ID != "long@1/31" {
			return fmt.Errorf("%d rows wait, want 32: %w", len(waiting), err)
		}
		if err := st.Number(ctx, "north", 0, changes); err != nil {
			return err
		}
		for after, want := range map[uint64]int{0: 32, 32: 8, 40: 0} {
			if got, err := st.Rows(ctx, "north", after, 1000); err != nil || len(got) != want || want > 0 && got[0].Number != after+1 {
				return fmt.Errorf("%d rows after %d, want %d: %w", len(got), after, want, err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
