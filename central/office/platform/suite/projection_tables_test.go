package suite_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	core "meridian/central/core/ledger"
	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/storetest"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/jobpages"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

func TestSessionsTrafficAndCharges(t *testing.T) {
	c := testkit.Start(t)
	anna := c.Subscriber("Anna", "anna", "north", "100.00")
	north := c.Ledger("north")
	night := &line{Subscriber: anna, id: "s1", ip: "10.0.0.7", ipv6: "2001:db8:1::2 2001:db8:100::/56", start: march("10 22:00")}
	first := night.record(march("10 23:00"), 1_000_000, 0)
	north.Ingest(fee(anna, march("01 00:00"), march("31 00:00")), first[0])
	caughtUp(t, c) // so that the next batch begins with a charge, apart from its record
	second := night.record(march("11 01:00"), 4_000_000, 1)
	second[0].Usage.Timeline = journal.Timeline{}.
		Append(journal.Report{From: march("10 23:00").Unix(), To: march("11 00:00").Unix(), Seconds: 3600, Octets: 1_000_000}).
		Append(journal.Report{From: march("11 00:00").Unix(), To: march("11 01:00").Unix(), Seconds: 3600, Octets: 3_000_000})
	north.Ingest(slices.Concat(first[1:], second,
		(&line{Subscriber: anna, id: "s2", ip: "10.0.0.8", start: march("12 08:00")}).
			record(march("12 09:00"), 500_000, 0))...)
	caughtUp(t, c)

	var page api.List[projection.Session]
	c.Get("/v1/customers/"+anna.Customer+"/sessions?limit=1", &page)
	if len(page.Items) != 1 || page.Items[0].SessionID != "s2" || page.Items[0].Cause != 0 {
		t.Errorf("the newest session: %+v", page.Items)
	}
	c.Get("/v1/subscriptions/"+anna.Subscription+"/sessions?limit=1&after="+page.Next, &page)
	s := page.Items[0]
	got := fmt.Sprintln(s.Login, s.NAS, s.IPv4, s.IPv6, s.IPv6Prefixes, s.MAC, s.BytesIn, s.BytesOut, s.Seconds,
		s.Cause, s.LastSeen.Equal(march("11 01:00")), page.Next == "")
	if want := "anna bng-1 10.0.0.7 2001:db8:1::2 2001:db8:100::/56 aa:bb:cc:00:11:22 500000 4500000 10800 1 true true\n"; got != want {
		t.Errorf("session: %swant:    %s", got, want)
	}

	var traffic projection.DailyTraffic
	c.Get("/v1/customers/"+anna.Customer+"/traffic?from=2026-03-10&to=2026-03-11", &traffic)
	if got, want := fmt.Sprint(traffic.Days), "[{2026-03-10 200000 1800000 7200} {2026-03-11 300000 2700000 3600}]"; got != want {
		t.Errorf("traffic %s, want %s", got, want)
	}
	if got, want := charges(c, anna.Customer),
		"2026-03-01 fee home monthly fee 20.00\n2026-03-10 usage metered usage 5.00\n2026-03-12 usage metered usage 0.50"; got != want {
		t.Errorf("charges:\n%s\nwant:\n%s", got, want)
	}
	matchesTheBooks(t, c.Env.DB)

	for _, text := range []string{"10.0.0.7", "2001:db8:100:ff::1", "aabb.cc00.1122"} {
		found, err := store.Read(t.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return projection.SubscriptionsByAddress(ctx, tx, text, 10)
		})
		if err != nil || !slices.Equal(found, []string{anna.Subscription}) {
			t.Errorf("search for %s: %v, %v", text, found, err)
		}
	}
	c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/customers/"+anna.Customer+"/traffic?from=yesterday", nil)
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/customers/nobody/sessions", nil)
	if got := c.User("omar", access.Agent, "south").Do(http.MethodGet, "/v1/customers/"+anna.Customer+"/sessions", "", nil); got.Status == http.StatusOK {
		t.Errorf("a user of another region gets %s", got.Body)
	}
}

const riyadh = `
id: bundle
name: Bundle
currency: EUR
zone: Asia/Riyadh
service: internet
recurring: [{name: rent, price: 3.00, every: month, anchor: calendar, due: arrears}]
usage: [{name: data, unit: bytes, rates: [{price: 1.00 per GB}]}, {name: time, unit: seconds, rates: [{price: 0.01 per min}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10MB, ttl: 180s}
overrun: absorbed
`

func TestChargesByKindComponentAndLocalDay(t *testing.T) {
	c := testkit.Start(t)
	c.Post("/v1/offerings", riyadh, nil)
	anna := c.Subscriber("Anna", "anna", "north", "100.00")
	// 22:00 UTC is the next day in Riyadh. Of the prices 2.00 and 0.60, the provider bears 0.10 of the second.
	used := (&line{Subscriber: anna, id: "s1", start: march("10 22:00")}).record(march("10 23:00"), 2_500_000, 1)
	u := used[0].Usage
	u.Offering, u.Slices, u.Parts = "bundle", nil, []journal.UsagePart{
		{Component: "data", Slices: []journal.PaidSlice{{Kind: rating.KindUsage, Amount: 2_000_000}}},
		{Component: "time", Slices: []journal.PaidSlice{{Kind: rating.KindUsage, Amount: 600_000}}}}
	absorbed := used[1]
	absorbed.Kind, absorbed.Bucket, absorbed.Amount, absorbed.Ref, absorbed.Detail = journal.KindOverrun, "", 100_000, "bundle@1/time", "absorbed"
	entry := func(kind journal.Kind, amount int64, change func(*journal.Entry)) journal.Entry {
		e := fee(anna, march("01 00:00"), march("20 21:00"))
		e.Kind, e.Amount, e.At = kind, amount*money.Micro, march("25 12:00").UnixMicro()
		change(&e)
		return e
	}
	debit := func(to string) func(*journal.Entry) {
		return func(e *journal.Entry) { e.Ref, e.Detail, e.Offering, e.Version = "order", to, "", 0 }
	}
	c.Ledger("north").Ingest(used[0], used[1], absorbed,
		entry(journal.KindOwed, 3, func(e *journal.Entry) { e.Offering, e.Ref = "bundle", strings.Replace(e.Ref, "monthly fee", "rent", 1) }),
		entry(journal.KindCredit, 4, func(*journal.Entry) {}),
		entry(journal.KindOneTime, 5, func(e *journal.Entry) { e.Ref = strings.Replace(e.Ref, "monthly fee", "setup", 1) }),
		entry(journal.KindOrderDebit, 6, debit("")), entry(journal.KindOrderDebit, 7, debit("another-account")))
	caughtUp(t, c)
	want := `2026-03-11 usage bundle data 2.00
2026-03-11 usage bundle time 0.50
2026-03-21 fee bundle rent 3.00
2026-03-25 debit 6.00
2026-03-25 fee_refund home monthly fee -4.00
2026-03-25 one_time home setup 5.00`
	if got := charges(c, anna.Customer); got != want {
		t.Errorf("charges:\n%s\nwant:\n%s", got, want)
	}
	matchesTheBooks(t, c.Env.DB)
}

// storeExtras stores a correction that refunds 0.25 and a settled late record of which 0.30 counts.
func storeExtras(t *testing.T, c *testkit.World, north *testkit.Ledger, s *line) {
	t.Helper()
	sent := len(north.Raw)
	north.Add(s.record(march("10 12:00"), 700_000, 1)...)
	var late []regions.LateEntry
	for i, raw := range north.Raw[sent:] {
		e, err := journal.DecodeEntry(raw)
		testkit.Must(t, err)
		late = append(late, regions.LateEntry{Record: core.Record{Region: "north", Epoch: 1, Seq: e.Seq, Raw: raw, Entry: &e},
			SettledAt: march("15 12:00").UnixMicro(), Counted: int64(i) * 300_000, Lost: int64(i) * 400_000})
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		return errors.Join(c.Env.DB.Regions(tx).PutLate(ctx, late), c.Env.DB.Regions(tx).SettleLate(ctx, late),
			c.Env.DB.Rerating(tx).
				Insert(ctx, []rerating.Correction{{Account: s.Account, Subscription: s.Subscription,
					Place:    core.Place{Region: "north", Epoch: 1, Seq: 2},
					Offering: "metered", Version: 1, At: march("14 12:00").UnixMicro(), Unit: "EUR",
					Refunds: []rerating.Refund{{Bucket: s.Account + "/cash", Amount: 250_000}},
					Charged: []revenue.Charged{{Component: "usage", Amount: -250_000}}}}))
	})
}

func TestEpochsCorrectionsLateEntriesAndRebuild(t *testing.T) {
	c := testkit.Start(t)
	testkit.Serve(t, c.Config) // a second server projects too
	anna := c.Subscriber("Anna", "anna", "north", "100.00")
	north := c.Ledger("north")
	s := &line{Subscriber: anna, id: "s1", ip: "10.0.0.7", start: march("10 10:00")}
	north.Ingest(s.record(march("10 11:00"), 1_000_000, 0)...)
	storeExtras(t, c, north, s)
	next := storetest.NewEdge("north")
	next.Epoch = 2
	next.Add((&line{Subscriber: anna, id: "s2", start: march("16 10:00")}).record(march("16 11:00"), 2_000_000, 1)...)
	for i, raw := range next.Raw {
		c.Exec(`INSERT INTO ledger_entries (region, epoch, seq, raw, hash, kind, account, subscription, bucket, unit,
			amount, at_us, session, cut, ref, suspense)
			VALUES ('north', 2, $1, $2, $2, $3, '', '', '', '', 0, 0, '', 0, '', FALSE)`, i+1, raw, int16(journal.KindOf(raw)))
	}
	c.Exec(`INSERT INTO epochs (region, epoch, prev_hash, seq, hash, raft_term, started_at)
		SELECT region, 2, hash, 2, hash, 0, 0 FROM epochs WHERE region = 'north'`)

	const want = "2026-03-10 usage metered usage 1.30\n2026-03-14 correction metered usage -0.25\n2026-03-16 usage metered usage 2.00"
	testkit.Eventually(t, "all three sources are projected", func() bool { return charges(c, anna.Customer) == want })
	caughtUp(t, c)

	for _, damage := range []string{
		`UPDATE session_addresses SET network = '10.0.0.9/32'`,
		`DELETE FROM network_sessions WHERE session_id = 's2'`,
		`UPDATE daily_traffic SET bytes_in = bytes_out, bytes_out = bytes_in`,
		`UPDATE daily_charges SET day = '2026-03-15' WHERE kind = 'correction'`,
	} { // in the reverse of the order in which Verify compares, so each is found by itself
		_, before := projection.Verify(t.Context(), c.Env.DB)
		c.Exec(damage)
		if _, err := projection.Verify(t.Context(), c.Env.DB); !errors.Is(err, projection.ErrDiffers) || fmt.Sprint(before) == err.Error() {
			t.Errorf("after %s: %v", damage, err)
		}
	}
	var job jobs.Job
	c.Post("/v1/projections/rebuild", "{}", &job)
	testkit.Eventually(t, "the rebuild is done", func() bool {
		c.Get("/v1/jobs/"+job.ID, &job)
		return job.State == jobs.Done
	})
	caughtUp(t, c)
	if got := charges(c, anna.Customer); got != want || job.Done != 5 || job.Total != 5 || job.CreatedBy != "admin" {
		t.Errorf("after %+v:\n%s", job, got)
	}
}

func TestUnpaidByTheWatermarkWhereTheRegionCannotBeAsked(t *testing.T) {
	c := testkit.Start(t)
	anna, boris := c.Subscriber("Anna", "anna", "north", "20.00"), c.Subscriber("Boris", "boris", "north", "40.00")
	north := c.Ledger("north")
	status := func(s testkit.Subscriber) projection.Status {
		all, err := store.Read(t.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) (map[string]projection.Status, error) {
			return projection.Statuses(ctx, tx, []string{s.Subscription})
		})
		testkit.Must(t, err)
		return all[s.Subscription]
	}
	north.Ingest(fee(anna, march("01 00:00"), march("10 00:00")), fee(boris, march("01 00:00"), march("10 00:00")),
		fee(boris, march("10 00:00"), march("20 00:00")), testkit.Watermark(march("10 01:00")))
	testkit.Eventually(t, "Anna is unpaid", func() bool { return status(anna).Unpaid })
	if a, b := status(anna), status(boris); !a.UnpaidSince.Equal(march("10 00:00")) || b.Unpaid || !b.PaidUntil.Equal(march("20 00:00")) {
		t.Errorf("Anna %+v, Boris %+v", a, b)
	}
	north.Ingest(fee(anna, march("12 00:00"), march("20 00:00")))
	testkit.Eventually(t, "Anna has paid", func() bool { return !status(anna).Unpaid })

	c.Post("/v1/projections/rebuild", "{}", nil)
	caughtUp(t, c)
	var list api.List[jobpages.CustomerEvent]
	if c.Get("/v1/customers/"+anna.Customer+"/events", &list); len(list.Items) != 6 ||
		list.Items[0].Kind != "service.resumed" || list.Items[1].Kind != "service.suspended" {
		t.Errorf("want one suspension and then one resumption: %+v", list.Items)
	}
	if a := status(anna); a.Unpaid || !a.PaidUntil.Equal(march("20 00:00")) || a.AsOf.Before(march("12 00:00").Add(time.Minute)) {
		t.Errorf("after a rebuild: %+v", a)
	}
}
