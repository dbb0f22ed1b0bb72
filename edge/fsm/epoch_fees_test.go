package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// anew gives the region epoch 2 with offerings, 100.00 and what the centre knows of its
// subscription's service.
func (r *region) anew(service *feed.Service, offerings ...*tariff.Offering) {
	r.t.Helper()
	r.reopen()
	r.version = map[string]uint64{}
	for _, o := range offerings {
		r.feed(feed.KindOffering, o.ID+"@1", o)
	}
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 1, At: r.now})
	r.feed(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 2, Granted: 100 * eur})
	service.Subscription, service.Version, service.Epoch, service.At = feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: service.Offering, Since: service.Subscription.Since, Birthday: service.Subscription.Birthday}, 3, 2, r.now
	r.feed(feed.KindService, "sub", service)
}

// 120.00 were paid for a year of 360 days 40 days ago; then the customer changed to an
// offering of 12.00 a month whose fee has the same name. 320 days are paid, whether or not
// the ledger says for how long the fee was.
func TestNewEpochAfterAYearsFee(t *testing.T) {
	const days = 86400
	for _, until := range []int64{0, 320 * days} {
		year, month := flat(), flat()
		year.ID, month.ID = "year", "month"
		year.Recurring = tariff.EachDays(120*eur, 360)
		month.Recurring = tariff.EachDays(12*eur, 30)
		r := newRegion(t, 0, month)
		if until != 0 {
			until += r.now
		}
		r.anew(&feed.Service{Offering: "month", Charged: feed.Fees{{Component: month.Recurring[0].Name, First: r.now - 40*days, Last: r.now - 40*days, Until: until, Paid: 120 * eur}}}, year, month)
		for range 319 {
			r.tick(days)
		}
		r.want("charged while 320 days are paid", r.sum(journal.KindRecurring), 0)
		r.tick(days)
		r.want("and then", r.sum(journal.KindRecurring), 12*eur)
	}
}

// A fee for each day had lapsed, and went on eight hours later in the day than it began. A new epoch goes on
// with whole days from there.
func TestNewEpochKeepsTheTimeOfDay(t *testing.T) {
	const day = 86400
	o := flat()
	o.Recurring = tariff.EachDays(eur, 1)
	r := newRegion(t, 0, o)
	r.anew(&feed.Service{Offering: o.ID, Charged: feed.Fees{{Component: o.Recurring[0].Name, First: r.now - 5*day - 8*3600, Last: r.now, Until: r.now + day, Paid: eur}}}, o)
	r.tick(day)
	r.want("seconds that the next fee is for", lastOf(r, journal.KindRecurring).Quantity, day)
}

// A fee says for how many seconds it is, so that a new epoch knows its end.
func TestFeesSayForHowLong(t *testing.T) {
	r := newRegion(t, 50*eur, flat())
	r.tick(1)
	for _, e := range r.entries {
		if e.Kind == journal.KindRecurring {
			r.want("seconds", e.Quantity, 30*86400)
			return
		}
	}
	t.Error("no fee")
}

// A bonus of money that is given once was given in epoch 1: the next epoch does not make
// it again, nor does a replica that is restored there. What is given each period is.
func TestNewEpochGivesNoBonusAgain(t *testing.T) {
	o := flat()
	o.Allowances = []tariff.Allowance{{Name: "welcome", Unit: tariff.Money, Amount: 5 * eur},
		{Name: "monthly", Unit: tariff.Money, Amount: 2 * eur, Every: &tariff.Period{Unit: tariff.Day, Count: 30}}}
	for _, c := range []struct {
		given []string
		want  int64
	}{{nil, 7 * eur}, {[]string{"welcome", "monthly"}, 2 * eur}} {
		r := newRegion(t, 50*eur, o)
		r.tick(1)
		r.want("given in epoch 1", r.sum(journal.KindGiven), 7*eur)
		r.anew(&feed.Service{Offering: "flat", Given: c.given, Charged: feed.Fees{{Component: o.Recurring[0].Name, First: t0, Last: t0, Until: t0 + 30*86400, Paid: 10 * eur}}}, o)
		s, err := Load(r.s.Dump())
		if err != nil || s.Hash() != r.s.Hash() {
			t.Fatalf("a restored replica: %v", err)
		}
		r.s = s
		r.tick(1)
		r.want("given in epoch 2", r.sum(journal.KindGiven), c.want)
	}
}

// 900 MB of a month cost 9000.00 by volume tiers: 10.00 each, or 4.00 each beyond 1000. The
// next epoch is told so; 150 MB more reach the cheaper tier, and what was paid stands: who
// had paid it nobody knows there. What is told of a month that is over counts nothing.
func TestNewEpochAfterVolumeTiers(t *testing.T) {
	o := megabytes(0)
	o.Usage[0].Counted = tariff.ByPeriod
	for _, c := range []struct {
		ago  int64
		want money.Amount
	}{{0, 150 * 4 * eur}, {40 * 86400, 150 * 10 * eur}} {
		r := newRegion(t, 20_000*eur, o)
		r.acct(command.Start, "a", r.now, 0, 0)
		r.acct(command.Interim, "a", r.now, 0, 900_000_000)
		have := r.s.subscriptions.get("sub").rare.counted[0]
		r.want("charged in epoch 1", have.tally.Charged, 9000*eur)
		r.anew(&feed.Service{Offering: o.ID, Counted: []feed.Counted{{Offering: o.ID, Version: 1, Component: have.component, From: have.from - c.ago, Tally: have.tally}}}, o)
		r.reloaded()
		r.tick(400)
		r.acct(command.Start, "b", r.now, 0, 0)
		r.acct(command.Stop, "b", r.now, 0, 150_000_000)
		r.want("charged in epoch 2", r.sum(journal.KindCharge)+r.sum(journal.KindOverrun), c.want)
		r.want("given back", r.sum(journal.KindRefund)+r.sum(journal.KindReversed), money.Amount(0))
	}
}

// 10.00 for 30 days are paid afterwards. On day 20 the region has a new epoch: the ledger has no
// charge, and says that the fee is counted from day 0. So day 30 costs 10.00. Of who was barred on
// day 12 twelve days are owed, 4.00, once the bar is lifted.
func TestNewEpochBeforeTheFirstArrears(t *testing.T) {
	const days = 86400
	for _, barred := range []bool{false, true} {
		o := flat()
		o.Recurring[0].Due, o.Recurring[0].Proration = tariff.Arrears, tariff.ActualDays
		r := newRegion(t, 50*eur, o)
		begin := r.now - 1
		var charged feed.Fees
		for _, e := range r.entries {
			if e.Kind == journal.KindBegun {
				charged.Begin(o.Recurring[0].Name, begin)
				r.want("the fee that has begun", e.Ref, feeRef("sub", o.Recurring[0].Name, begin))
			}
		}
		r.tick(20 * days)
		service := &feed.Service{Offering: o.ID, Charged: charged, Barred: barred}
		if barred {
			service.BarredSince = begin + 12*days
		}
		r.anew(service, o)
		if r.tick(10*days - 2); barred {
			r.want("charged while barred", r.sum(journal.KindRecurring), 0)
			r.feed(feed.KindOrder, "unbar", &feed.Order{ID: "unbar", Subscription: "sub", Action: feed.ActionUnbar, Epoch: 2})
			r.want("charged for 12 days", r.sum(journal.KindRecurring), 4*eur)
			continue
		}
		r.want("charged on day 29", r.sum(journal.KindRecurring), 0)
		r.tick(1)
		r.want("charged on day 30", r.sum(journal.KindRecurring), 10*eur)
	}
}

// Periods that fell due while the region had no epoch are not owed, whether a fee is paid before
// or afterwards. By hand: 10.00 for 30 days, begun on day 0; the next epoch serves on day 100.
// In advance the first 30 days are paid, and the next begin on day 100; in arrears the first 30
// days are due then. Where parts of periods cost a part, that of day 100 is the one from day 90.
func TestNewEpochOwesNoTimeWithoutOne(t *testing.T) {
	const days = 86400
	year := tariff.EachDays(120*eur, 360)[0]
	year.Name = "year"
	for _, c := range []struct {
		name      string
		due       tariff.Due
		proration tariff.Proration
		more      []tariff.Recurring
		want      string // what was charged on which day
	}{
		{"in advance", tariff.Advance, "", nil, "100: 10.00, 130: 10.00, 160: 10.00, "},
		{"in arrears", tariff.Arrears, "", nil, "100: 10.00, 130: 10.00, 160: 10.00, "},
		{"in arrears beside a year that is paid", tariff.Arrears, "", []tariff.Recurring{year}, "100: 10.00, 130: 10.00, 160: 10.00, "},
		{"parts in advance", tariff.Advance, tariff.ActualDays, nil, "100: 6.67, 120: 10.00, 150: 10.00, "},
		{"parts in arrears", tariff.Arrears, tariff.ActualDays, nil, "100: 10.00, 120: 6.67, 150: 10.00, "},
	} {
		o := flat()
		o.Recurring[0].Due, o.Recurring[0].Proration = c.due, c.proration
		o.Recurring = append(o.Recurring, c.more...)
		r := newRegion(t, 0, o)
		begin := r.now
		var fees feed.Fees
		if c.due == tariff.Arrears {
			fees.Begin(o.Recurring[0].Name, begin)
		} else {
			fees.Charge(o.Recurring[0].Name, begin, 30*days, 10*eur)
		}
		for _, x := range c.more {
			fees.Charge(x.Name, begin, 360*days, x.Price)
		}
		r.tick(100 * days)
		r.anew(&feed.Service{Offering: o.ID, Charged: fees}, o)
		got, sum := "", money.Amount(0)
		for day := 100; day < 180; day++ {
			r.tick(1)
			if now := r.sum(journal.KindRecurring); now != sum {
				got, sum = got+fmt.Sprintf("%d: %s, ", day, now-sum), now
			}
			r.tick(days - 1)
		}
		if got != c.want {
			t.Errorf("%s: charged %s want %s", c.name, got, c.want)
		}
	}
}

// 10.00 for 30 days are paid afterwards, and the next epoch serves on day 33. Whether day 30 was
// charged only entries tell that are lost: then it is not charged again, and the next fee is of day
// 63. Where the centre has later ones, none of them is that charge: it is owed.
func TestNewEpochChargesNoArrearsTwice(t *testing.T) {
	const days = 86400
	for _, c := range []struct {
		known int64 // day of the newest entry that the centre has
		want  string
	}{{20, "63: 10.00, "}, {31, "33: 10.00, 63: 10.00, "}} {
		o := flat()
		o.Recurring[0].Due = tariff.Arrears
		r := newRegion(t, 50*eur, o)
		begin := r.now
		var fees feed.Fees
		fees.Begin(o.Recurring[0].Name, begin)
		r.tick(33 * days)
		r.entries = nil
		r.anew(&feed.Service{Offering: o.ID, Charged: fees, Known: begin + c.known*days}, o)
		got, sum := "", money.Amount(0)
		for day := 33; day < 65; day++ {
			r.tick(1)
			if now := r.sum(journal.KindRecurring); now != sum {
				got, sum = got+fmt.Sprintf("%d: %s, ", day, now-sum), now
			}
			r.tick(days - 1)
		}
		if got != c.want {
			t.Errorf("the newest entry is of day %d: charged %s want %s", c.known, got, c.want)
		}
	}
}
