package suite_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"meridian/central/base/store"
	centralfeed "meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/verify"
)

//meridian:deep
//meridian:norace
func TestSessionsExpire(t *testing.T) {
	w := startArchive(t)
	anna, _ := w.history()
	const sessions = `SELECT (min(last_seen) >= '2025-03-03 00:00Z', count(*), (SELECT count(*) FROM session_addresses))::TEXT FROM network_sessions`
	cfg := w.Config
	cfg.Housekeeping.Sessions = time.Since(in2025("03-03 00:00"))
	testkit.Serve(t, cfg)
	testkit.Eventually(t, "old sessions are deleted", func() bool { return w.query(sessions) == "(t,16,16)" })
	w.findings()

	var gone, kept iplookup.Lookup
	w.Get("/v1/ip-lookup?ip=10.0.0.7&at=2025-03-02T09:30:00Z", &gone)
	w.Get("/v1/ip-lookup?ip=10.0.0.7&at=2025-03-03T09:00:30Z", &kept)
	if gone.Complete || len(gone.Holders) != 0 || gone.Regions[0].KeptSince == nil {
		t.Errorf("a lookup past the retention: %+v", gone)
	}
	if !kept.Regions[0].Complete || len(kept.Holders) != 1 || kept.Holders[0].Account != anna.Account {
		t.Errorf("a lookup within the retention: %+v", kept)
	}

	w.job("/v1/projections/rebuild", "{}")
	if got := w.query(sessions); got != "(t,16,16)" {
		t.Errorf("after a rebuild: %s", got)
	}
	w.findings()
	w.Exec(`DELETE FROM network_sessions WHERE last_seen > '2025-03-04'`)
	if _, err := projection.Verify(t.Context(), w.Env.DB); err == nil {
		t.Error("verify misses sessions that are gone before their time")
	}
}

// replay reads a feed as a region does, and returns the newest version of each entity.
func replay(t *testing.T, read func(context.Context, string, uint64, int) ([]feed.Row, error)) map[string]uint64 {
	t.Helper()
	versions := map[string]uint64{}
	for after := uint64(0); ; {
		rows, err := read(t.Context(), "north", after, 2)
		if testkit.Must(t, err); len(rows) == 0 {
			return versions
		}
		for _, r := range rows {
			if r.Number-r.Skipped != after+1 {
				t.Fatalf("row %d, with %d skipped, follows row %d", r.Number, r.Skipped, after)
			}
			after, versions[string(r.Kind)+r.ID] = r.Number, r.Version
		}
	}
}

func TestSupersededFeedRowsArePruned(t *testing.T) {
	w := startArchive(t)
	anna := w.Subscriber("Anna", "anna", "north", "1.00")
	numbered := func() {
		testkit.Eventually(t, "the feed is numbered", func() bool { return w.query(`SELECT entity FROM feed_pending`) == "" })
	}
	pay := func(times int) {
		for range times {
			numbered()
			w.Post("/v1/deposits", map[string]string{"account": anna.Account, "amount": "1.00", "currency": "EUR", "method": "cash"}, nil)
		}
		numbered()
	}
	testkit.Eventually(t, "the scheduled job is done", func() bool {
		return w.query(`SELECT min(state) FROM jobs WHERE kind = 'feed.prune' HAVING count(*) > 0`) == "done"
	})
	before, err := w.continueVerify(dailyVerify{})
	testkit.Must(t, err)
	pay(5)
	w.Post("/v1/orders", map[string]string{"subscription": anna.Subscription, "action": "bar", "reason": "test"}, nil)
	pay(3)
	sequencer := centralfeed.NewSequencer(centralfeed.DefaultConfig(), w.Env.DB, w.Env.DB.Feed, w.Env.Log)
	want := fmt.Sprint(replay(t, sequencer.Rows))
	prune := func(days int) string {
		testkit.Must(t, w.Env.DB.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
			_, err := cockroach.AgeFeeds(ctx, tx, time.Now().AddDate(0, 0, days), 7*24*time.Hour)
			for after, more := int64(0), true; more && err == nil; more = after > 0 {
				_, after, err = cockroach.PruneFeed(ctx, tx, "north", after)
			}
			return err
		}))
		for _, read := range []func(context.Context, string, uint64, int) ([]feed.Row, error){sequencer.Rows, sequencer.Newest} {
			if got := fmt.Sprint(replay(t, read)); got != want {
				t.Errorf("a new region gets %s, want %s", got, want)
			}
		}
		w.findings()
		_, err := w.continueVerify(before)
		testkit.Must(t, err)
		return w.query(`SELECT count(*)::TEXT FROM feed_rows WHERE region = 'north' AND kind = 'lease'`)
	}
	all := prune(0)
	if got := prune(10); got != all {
		t.Errorf("%s of %s lease rows are left, though none was sent", got, all)
	}
	w.Exec(`INSERT INTO feed_marks (region, sent, diverged) SELECT region, last, FALSE FROM feed_heads ON CONFLICT (region) DO UPDATE SET sent = excluded.sent`)
	if got := prune(20); got != all {
		t.Errorf("%s of %s lease rows are left, though they were just sent", got, all)
	}
	if got := prune(30); got != "2" {
		t.Errorf("%s lease rows are left, want the newest and the one before the open order", got)
	}
	w.Exec(`UPDATE orders SET status = 'executed'`)
	if got := prune(40); got != "1" {
		t.Errorf("%s lease rows are left after the order was answered", got)
	}

	w.Exec(`DELETE FROM feed_rows WHERE region = 'north' AND kind = 'subscription'`)
	r, err := w.Env.DB.Reader(t.Context())
	testkit.Must(t, err)
	defer r.Close(t.Context())
	for _, f := range verify.Check(t.Context(), r, nil, nil, verify.Options{}) {
		if f.ID == "V9" && f.OK {
			t.Error("verify misses a row that was deleted, not pruned")
		}
	}
}
