package suite_test

import (
	"encoding/json"
	"net/http"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/storetest"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
)

// The last record ended at midnight, the watermark is at noon, and only the region knows what happened since.
//
//meridian:deep
//meridian:norace
func TestAnOpenDailyRecordIsShownAndTraced(t *testing.T) {
	t.Parallel()
	midnight := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -1)
	now := midnight.Add(13 * time.Hour)
	c := testkit.StartAt(t, now, func(cfg *central.Config) { cfg.CoreClock = func() time.Time { return now } })
	l := &line{Subscriber: c.Subscriber("Ann", "ann", "north", "5.00"), id: "s1", ip: "10.0.0.7",
		start: midnight.Add(-time.Hour)}
	mark := testkit.Watermark(midnight.Add(12 * time.Hour))
	mark.Ref = "43200"
	c.Settle("north", l.record(midnight, 1000, 0)[0], mark)

	lookUp := func() (found iplookup.Lookup) {
		c.Get("/v1/ip-lookup?ip=10.0.0.7&at="+midnight.Add(10*time.Hour).Format(time.RFC3339), &found)
		if len(found.Holders) != 1 {
			t.Fatalf("the holders are %+v", found.Holders)
		}
		return found
	}
	offline := lookUp()
	c.Want("probable false", offline.Holders[0].Match, offline.Regions[0].Complete)

	session := feed.LiveSession{SessionKey: journal.SessionKey{NAS: "bng-1", ID: l.id, Start: l.start.Unix()}, Address: l.ip,
		Seen: now.Unix(), In: 600, Out: 5900, Seconds: 14 * 3600, OpenDay: midnight.Format(time.DateOnly)}
	responses := map[string]any{
		feed.QueryLive: feed.Live{Sessions: []feed.LiveSession{session}},
		feed.QueryAddress: feed.AddressHolders{Epoch: 1,
			Sessions: []feed.AddressHolder{{LiveSession: session, Subscription: l.Subscription}}},
	}
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() {
		for ctx := t.Context(); ctx.Err() == nil; {
			queries, _ := c.Env.Core.Regions.Next(ctx, "north") // it fails when the test ends
			for _, q := range queries {
				text, _ := json.Marshal(responses[q.Kind])
				_ = c.Env.Core.Regions.Answer(ctx, "north", link.Answer{ID: q.ID, Body: text}) // the test asks again
			}
		}
	})
	c.Await("the region confirms the holder", func() bool {
		found := lookUp()
		return found.Holders[0].Match == iplookup.Confirmed && found.Regions[0].Complete
	})
	c.Await("today's traffic is shown", func() bool {
		var traffic projection.DailyTraffic
		c.Get("/v1/customers/"+l.Customer+"/traffic", &traffic)
		today := projection.DayTraffic{Day: session.OpenDay, BytesIn: 500, BytesOut: 5000, Seconds: 13 * 3600}
		return len(traffic.Days) == 2 && traffic.Days[0].BytesOut == 900 && traffic.Days[1] == today
	})
	c.Await("the session has its live counters", func() bool {
		var list api.List[projection.Session]
		c.Get("/v1/customers/"+l.Customer+"/sessions", &list)
		return list.Items[0].BytesOut == 5900
	})
}

//meridian:deep
//meridian:norace
func TestRetentionBeginsWhenItIsChosen(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Housekeeping.ArchiveDir = t.TempDir() })
	ann, admin := c.Subscriber("Ann", "ann", "north", "5.00"), c.User("eve", access.Admin)
	north, first := c.Ledger("north"), storetest.Epoch()
	first.At = time.Now().AddDate(-2, 0, 0).UnixMicro() // the archive stops at the first entry that is too young
	north.Edge = storetest.NewEdge("north")
	north.Add(first)
	for _, days := range []int{400, 100, 10} {
		l := &line{Subscriber: ann, id: "s", start: time.Now().AddDate(0, 0, -days)}
		c.Settle("north", l.record(l.start.Add(time.Hour), 1000, 1)...)
	}
	c.Await("the books and the checkpoints have all entries", func() bool {
		return c.Number(`SELECT count(*) FROM book_cursors JOIN checkpoint_cursors USING (region, seq) WHERE seq = 7`) == 1
	})
	left := func() string {
		return c.Text(`SELECT (SELECT count(*) FROM network_sessions)::TEXT || ' sessions, ' ||
			(SELECT count(*) FROM ledger_entries WHERE kind = 2)::TEXT || ' records'`)
	}
	c.Contains(c.Page(admin, "/console/retention").Text(), "Nothing is deleted until")
	testkit.Must(t, c.Env.Jobs.Fire(t.Context(), true))
	c.Want("0", c.Number(`SELECT count(*) FROM jobs WHERE kind IN ('sessions.expire', 'archive.scheduled')`))
	c.Equal("before a choice", left(), "3 sessions, 3 records")
	for _, bad := range []string{"", "a year", "-1", "36501"} {
		page := c.SubmitPage(admin, "/console/retention", "keep_sessions_days", bad, "archive_after_days", "90")
		c.Equal(bad, page.Status, http.StatusUnprocessableEntity)
	}

	c.SubmitPage(admin, "/console/retention", "keep_sessions_days", "365", "archive_after_days", "90")
	c.Equal("before the approval", c.Env.RetentionInForce().Sessions, "0s")
	c.Post("/v1/proposals/decide", testkit.Body{"id": c.Text(`SELECT id FROM proposals`), "outcome": "approved"}, nil)
	c.Await("the daily jobs have run", func() bool {
		return c.Number(`SELECT count(*) FROM jobs
			WHERE kind IN ('sessions.expire', 'archive.scheduled') AND state = 'done'`) == 2
	})
	c.Equal("after the choice", left(), "2 sessions, 1 records")
}
