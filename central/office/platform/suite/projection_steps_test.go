package suite_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// march reads a time of March 2026 in UTC, written as "10 22:00".
func march(text string) time.Time {
	t, err := time.Parse("2006-01-02 15:04", "2026-03-"+text)
	if err != nil {
		panic(err)
	}
	return t
}

// line is a session of a subscriber, which writes its usage records.
type line struct {
	testkit.Subscriber
	id, ip, ipv6 string
	start        time.Time

	last journal.UsageRecord
}

// record closes a usage record at a time. One part in ten is upload, and a byte costs a micro-unit.
func (s *line) record(to time.Time, bytes uint64, cause uint32) []journal.Entry {
	from := max(s.last.To, s.start.Unix())
	s.last = journal.UsageRecord{Number: s.last.Number + 1, From: from, To: to.Unix(), Seconds: to.Unix() - from,
		InOctets: bytes / 10, OutOctets: bytes - bytes/10,
		CumulativeIn: s.last.CumulativeIn + bytes/10, CumulativeOut: s.last.CumulativeOut + bytes - bytes/10, CumulativeSeconds: to.Unix() - s.start.Unix(),
		Service: "internet", FramedIP: s.ip, NASPort: "ge-0/0/1.100", CallingStation: "AA-BB-CC-00-11-22",
		TerminateCause: cause, Offering: "metered", OfferingVersion: 1,
		Slices: []rating.Slice{{Rule: "metered@1/usage", Quantity: int64(bytes), Amount: money.Amount(bytes)}}}
	usage := journal.Entry{Kind: journal.KindUsage, At: to.UnixMicro(), Account: s.Account, Subscription: s.Subscription,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.id, Start: s.start.Unix()}, Cut: s.last.Number}
	charge := usage
	usage.Usage, usage.Ref = new(s.last), s.ipv6
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount = journal.KindCharge, s.Account+"/cash", "EUR", int64(bytes)
	return []journal.Entry{usage, charge}
}

// fee is the monthly fee of the plan home.
func fee(s testkit.Subscriber, from, to time.Time) journal.Entry {
	return journal.Entry{Kind: journal.KindRecurring, At: from.Add(time.Minute).UnixMicro(), Account: s.Account,
		Subscription: s.Subscription, Bucket: s.Account + "/cash",
		Unit: "EUR", Amount: 20 * money.Micro, Quantity: to.Unix() - from.Unix(),
		Ref: fmt.Sprintf("%s/monthly fee/%d", s.Subscription, from.Unix()), Offering: "home", Version: 1}
}

// caughtUp waits until every settled entry is projected, and verifies the result.
func caughtUp(tb testing.TB, c *testkit.World) {
	tb.Helper()
	testkit.Eventually(tb, "the projections catch up", func() bool {
		var p projection.Projections
		c.Get("/v1/projections", &p)
		var lag int64
		for _, r := range p.Regions {
			lag += r.Lag
		}
		return lag == 0
	})
	v, err := projection.Verify(tb.Context(), c.Env.DB)
	if err != nil || v.Absent || v.Entries == 0 {
		tb.Fatalf("verify: %+v, %v", v, err)
	}
}

// charges pages through a customer's charges, and writes one on each line.
func charges(c *testkit.World, customer string) string {
	var lines []string
	for after := ""; ; {
		var page api.List[projection.DailyCharge]
		c.Get("/v1/customers/"+customer+"/charges?from=2026-01-01&to=2028-12-31&limit=2&after="+after, &page)
		for _, x := range page.Items {
			lines = append(lines, strings.Join(strings.Fields(strings.Join([]string{x.Day, x.Kind, x.Offering, x.Component, x.Amount}, " ")), " "))
		}
		if after = page.Next; after == "" {
			return strings.Join(lines, "\n")
		}
	}
}

// matchesTheBooks compares all charges with the revenue of the general ledger, which settlement posts by other code.
func matchesTheBooks(tb testing.TB, runner store.Runner) {
	tb.Helper()
	got := testkit.Value[int64](tb, runner, `SELECT coalesce(sum(amount), 0)::INT8 FROM daily_charges`)
	want := -testkit.Value[int64](tb, runner, `SELECT coalesce(sum(amount), 0)::INT8 FROM ledger_balances WHERE unit = 'EUR' AND account = ANY($1::TEXT[])`,
		[]string{journal.RevenueUsage, journal.RevenueRecurring, journal.RevenueOneTime, journal.RevenueOther, journal.OverrunAbsorbed})
	if got != want || got == 0 {
		tb.Errorf("the charges sum to %d, and the books to %d", got, want)
	}
}
