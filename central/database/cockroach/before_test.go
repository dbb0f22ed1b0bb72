package cockroach_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/central/database/internal/seam"
	"meridian/central/database/testdb"
	feedrow "meridian/internal/pure/feed"
)

// Centre servers are upgraded one by one: one of the build before finds every change of this
// one, whatever passes it, by what it knows of its kind, and numbers them in an order that
// regions can follow.
func TestTheBuildBeforeNumbersOurChanges(t *testing.T) {
	url := testdb.Used(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	changes := []feed.Change{
		{Kind: feedrow.KindOrder, ID: "o", Class: feed.Urgent},
		{Kind: feedrow.KindLease, ID: "l", Class: feed.Spare, Account: "a"},
		{Kind: feedrow.KindSubscription, ID: "s", Class: feed.Bulk},
		{Kind: feedrow.KindOffering, ID: "f@1", Class: feed.Bulk},
	}
	if err := db.Do(t.Context(), "append", func(ctx context.Context, tx store.Tx) error {
		for i := range changes {
			changes[i].Region, changes[i].Version, changes[i].Body = "north", 1, []byte("{}")
		}
		return db.Feed(tx).Append(ctx, changes)
	}); err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(t.Context()))
	for _, c := range []struct {
		from, below int16 // the ranks that it reads
		want        string
		ranks       []int16 // that it gives them
		kinds, ids  []string
	}{
		{-100, 50, "l o", []int16{2, 4}, []string{"lease", "order"}, []string{"l", "o"}},
		{50, 200, "f@1 s", []int16{100, 103}, []string{"offering", "subscription"}, []string{"f@1", "s"}},
	} {
		rows, err := conn.Query(t.Context(), `SELECT entity FROM feed_pending WHERE region = $1 AND rank >= $2 AND rank < $3 ORDER BY rank, kind, version, entity LIMIT $4`,
			"north", c.from, c.below, 100)
		if err != nil {
			t.Fatal(err)
		}
		order, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil || strings.Join(order, " ") != c.want {
			t.Errorf("the build before numbers %v, %v, want %s", order, err, c.want)
		}
		tag, err := conn.Exec(t.Context(), `DELETE FROM feed_pending AS p
			USING unnest($1::TEXT[], $2::INT2[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS d (region, rank, kind, entity, version)
			WHERE p.region = d.region AND p.rank = d.rank AND p.kind = d.kind AND p.entity = d.entity AND p.version = d.version`,
			[]string{"north", "north"}, c.ranks, c.kinds, c.ids, []int64{1, 1})
		if err != nil || tag.RowsAffected() != 2 {
			t.Errorf("the build before takes %d of 2 changes, %v", tag.RowsAffected(), err)
		}
	}
}

// What a server of the build before wrote and did not number is numbered by this one, the bulk
// among it where others need it.
func TestChangesOfTheBuildBeforeAreNumbered(t *testing.T) {
	url := testdb.Used(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	execSQL(t, url, `INSERT INTO feed_heads (region, last) VALUES ('north', 0)`)
	execSQL(t, url, `INSERT INTO feed_pending (region, rank, kind, entity, version, body) VALUES
		('north', 103, 'subscription', 's', 1, '{"account":"a","offering":"f"}'), ('north', 100, 'offering', 'f@1', 1, '{}')`)
	if err := db.Do(t.Context(), "append", func(ctx context.Context, tx store.Tx) error {
		return db.Feed(tx).Append(ctx, []feed.Change{{Region: "north", Kind: feedrow.KindSubscription, ID: "s", Version: 2, Body: []byte(`{"account":"a","offering":"f"}`)}})
	}); err != nil {
		t.Fatal(err)
	}
	seq := feed.NewSequencer(feed.DefaultConfig(), db, db.Feed, slog.New(slog.DiscardHandler))
	for n := 1; n > 0; {
		var err error
		if n, err = seq.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	rows, err := seq.Rows(t.Context(), "north", 0, 10)
	if err != nil || len(rows) != 3 || rows[0].ID != "f@1" || rows[1].Version != 1 || rows[2].Version != 2 {
		t.Errorf("numbered are %v, %v, want the offering and both versions of the subscription", rows, err)
	}
}

// Which regions have changes waiting is found without reading what they are: a million may
// wait for one region, and be asked about several times a second. There may be 10 000 regions.
func TestWaitingFeedsAreFoundByAnIndex(t *testing.T) {
	url := testdb.New(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	execSQL(t, url, `INSERT INTO feed_heads (region, last) SELECT 'r' || i::TEXT, 0 FROM generate_series(1, 9999) AS g (i)`)
	execSQL(t, url, `INSERT INTO feed_heads (region, last) VALUES ('north', 0)`)
	execSQL(t, url, `INSERT INTO feed_pending (region, rank, kind, entity, version, body)
		SELECT 'north', 103, 'subscription', 's' || i::TEXT, 1, 'body' FROM generate_series(1, 10000) AS g (i)`)
	execSQL(t, url, `ANALYZE feed_pending`)
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(t.Context()))
	rows, err := conn.Query(t.Context(), "EXPLAIN "+seam.WaitingFeeds(2), "north", "south")
	if err != nil {
		t.Fatal(err)
	}
	plan, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || strings.Contains(strings.Join(plan, "\n"), "Seq Scan on feed_pending") {
		t.Errorf("%v, %s", err, strings.Join(plan, "\n"))
	}
	if err := db.View(t.Context(), "waiting", func(ctx context.Context, tx store.Tx) error {
		waiting, err := db.Feed(tx).Waiting(ctx)
		if err == nil && (len(waiting) != 1 || waiting[0] != "north") {
			t.Errorf("changes wait for %v", waiting)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}
