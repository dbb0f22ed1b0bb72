package fsm

import (
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// instant reads a date or a date and time in a zone.
func instant(t testing.TB, zone, text string) int64 {
	t.Helper()
	location, err := zones.Load(zones.Latest, zone)
	if err != nil {
		t.Fatal(err)
	}
	at, err := time.ParseInLocation("2006-01-02 15:04"[:len(text)], text, location)
	if err != nil {
		t.Fatal(err)
	}
	return at.Unix()
}

// withFee is a flat rate with one fee.
func withFee(zone string, fee tariff.Recurring) *tariff.Offering {
	o := flat()
	o.Zone, o.TZData, o.Recurring = zone, zones.Latest, []tariff.Recurring{fee}
	return o
}

// regionAt founds a region whose subscription begins at an instant, with its lease already there.
func regionAt(t testing.TB, at int64, lease feed.Lease, o *tariff.Offering) *region {
	r := &region{t: t, s: New(), version: map[string]uint64{}, now: at}
	policy := command.DefaultPolicy()
	policy.RenewalSpread = 0
	r.ok(&command.Configure{Region: "north", Policy: policy, Level: command.Level})
	r.ok(&command.OpenEpoch{Epoch: 1})
	r.ok(&command.SetMode{Mode: command.Connected})
	r.tick(0)
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	r.lease(lease)
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID})
	return r
}

// lease sends a row of the account's cash bucket.
func (r *region) lease(l feed.Lease) {
	r.t.Helper()
	l.Bucket, l.Account, l.Unit, l.Epoch = "a/cash", "a", "EUR", r.s.Epoch
	r.feed(feed.KindLease, l.Bucket, &l)
}

// passTo ticks up to an instant, a day at most at a time. The centre takes the ledger meanwhile.
func (r *region) passTo(at int64) {
	r.t.Helper()
	for r.now < at {
		r.tick(min(at-r.now, 86400))
		r.acked()
	}
}

// net is the fees less their refunds.
func (r *region) net() money.Amount {
	return r.sum(journal.KindRecurring) + r.sum(journal.KindOwed) - r.sum(journal.KindCredit)
}

// Kill Bill's proration cases, which internal/trial rates offline, come to the same in a region.
func TestProrationCasesInARegion(t *testing.T) {
	const price = 28 * 31 * eur // a day of February costs 31.00, and one of a long month 28.00
	for _, c := range []struct {
		id                 string
		billDay            int
		start, target, end string
		want               money.Amount
	}{
		{"B001", 10, "2011-02-10", "2011-03-06", "2011-02-24", price * 14 / 28},
		{"B002", 3, "2011-02-17", "2011-03-01", "", price * 14 / 28},
		{"B004", 15, "2010-12-15", "2011-01-16", "", 2 * price},
		{"B005", 30, "2012-01-30", "2012-03-01", "", 2 * price},
		{"B007", 31, "2011-02-14", "2011-03-01", "", price*14/31 + price},
		{"B008", 27, "2011-02-14", "2011-03-01", "", price*13/31 + price},
		{"B010", 7, "2011-02-07", "2011-04-21", "2011-02-15", price * 8 / 28},
		{"B011", 15, "2011-03-07", "2011-04-21", "", price*8/28 + 2*price},
		{"B013", 7, "2011-01-31", "2011-04-21", "2011-03-10", price*7/31 + price + price*3/31},
		{"B014", 15, "2010-12-15", "2011-03-15", "2011-03-17", 3*price + price*2/31},
		{"B016", 13, "2011-02-01", "2011-04-13", "", price*12/31 + 3*price},
		{"B017", 13, "2011-02-01", "2011-04-13", "2011-04-13", price*12/31 + 2*price},
	} {
		t.Run(c.id, func(t *testing.T) {
			fee := monthly("fee", price)
			fee.Day = c.billDay
			r := regionAt(t, instant(t, "UTC", c.start), feed.Lease{Granted: 10 * price}, withFee("UTC", fee))
			if c.end != "" {
				r.passTo(instant(t, "UTC", c.end))
				r.order("end", feed.Order{Action: feed.ActionTerminate})
			}
			r.passTo(instant(t, "UTC", c.target))
			r.want("charged", r.net(), c.want)
		})
	}
}

// March begins on 28 February at 21:00 UTC in UTC+3. A service that ends with 10 March gets 21 of 31 days back.
func TestProrationEastOfUTC(t *testing.T) {
	const zone = "Europe/Moscow"
	for _, end := range []string{"2027-03-10 01:00", "2027-03-10 23:59", "2027-03-11 00:00"} {
		r := regionAt(t, instant(t, "UTC", "2027-02-28 21:00"), feed.Lease{Granted: 620 * eur}, withFee(zone, monthly("fee", 620*eur)))
		r.want("paid for March", r.net(), 620*eur)
		r.passTo(instant(t, zone, end))
		r.order("end", feed.Order{Action: feed.ActionTerminate})
		r.want("refunded on "+end, r.sum(journal.KindCredit), 420*eur)
	}
}

// The first fee was paid five days after the activation, for the rest of the first period.
func TestNewEpochKeepsTheAnniversaryAfterALateFirstFee(t *testing.T) {
	for _, c := range []struct{ paid, until, next string }{
		{"2027-01-14 16:00", "2027-02-09 10:00", "2027-03-09 10:00"},
		{"2026-12-31 16:00", "2027-01-31 10:00", "2027-02-28 10:00"},
	} {
		fee := monthly("fee", 31*eur)
		fee.Anchor = tariff.Anniversary
		o := withFee("UTC", fee)
		r := newRegion(t, 0, o)
		paid, until := instant(t, "UTC", c.paid), instant(t, "UTC", c.until)
		r.anew(&feed.Service{Offering: o.ID, Charged: feed.Fees{{Component: "fee", First: paid, Last: paid, Until: until, Paid: 26 * eur}}}, o)
		r.passTo(until + 86400)
		r.want("the next fee", r.net(), 31*eur)
		r.want("paid until", r.s.subscriptions.get("sub").PaidUntil, instant(t, "UTC", c.next))
	}
}
