package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// limits gives this region slices of all that an offering's promotions may give.
func (r *region) limits(o *tariff.Offering) {
	r.t.Helper()
	for _, p := range o.Promotions {
		l := feed.Lease{Account: feed.BudgetAccount(o.ID, p.ID), Epoch: 1}
		if l.Bucket, l.Unit, l.Granted = feed.BudgetBucket(o.ID, p.ID), journal.Unit(o.Currency), int64(p.Budget); p.Budget > 0 {
			r.feed(feed.KindLease, l.Bucket, &l)
		}
		if l.Bucket, l.Unit, l.Granted = feed.CountBucket(o.ID, p.ID), "events", p.Count; p.Count > 0 {
			r.feed(feed.KindLease, l.Bucket, &l)
		}
	}
}

const callers = `id: callers
name: Callers
currency: EUR
service: voice
usage: [{name: calls, unit: seconds, rates: [{price: 0.10 per minute, first: 60s, next: 1s, fee: "0.05"}]}]
promotions: [%s]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10m, ttl: 180s}
overrun: owed
`

// What a marketer promises, call by call, at the edge and by `meridian rate`: by hand, of calls
// of ten minutes, which cost 1.05 each, and of one in two parts.
func TestPromisesOnCalls(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, promotions, want string }{
		{"20 % off, at most 0.50 a customer and 10 000 for all",
			`{id: a, name: A, kind: discount, percent: 20%, budget_per_person: "0.50", budget: "10000"}`, "840000 840000 970000 1050000 500000 550000"},
		{"0.10 off each call", `{id: a, name: A, kind: discount, amount: "0.10"}`, "950000 950000 950000 950000 400000 550000"},
		{"the first two calls half price", `{id: a, name: A, kind: discount, percent: 50%, per_person: 2}`, "525000 525000 1050000 1050000 500000 550000"},
		{"the first call free, and 0.10 off what is left of others", `{id: a, name: A, kind: trial, periods: 1, per_person: 1}, {id: b, name: B, kind: discount, amount: "0.10", order: 1}`, " 950000 950000 950000 400000 550000"},
	} {
		offerings, err := sheet.Read("t.yaml", []byte(fmt.Sprintf(callers, c.promotions)), nil)
		if err != nil {
			t.Fatal(err)
		}
		offerings[0].Version, offerings[0].TZData = 1, zones.Latest
		var events []trial.Event
		for i := range 4 {
			events = append(events, trial.Event{Start: instantOf(t0 + int64(i)*3600), Quantity: "600"})
		}
		events = append(events, trial.Event{Start: instantOf(t0 + 5*3600), Session: "long", Quantity: "270"}, trial.Event{Start: instantOf(t0 + 5*3600 + 270), Session: "long", Quantity: "330"})
		var paid []string
		for _, x := range same(t, offerings, nil, events)[1:] { // the activation is the first
			paid = append(paid, strings.TrimPrefix(x, "money "))
		}
		if got := strings.Join(paid, " "); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// Random promotions that pay a part come to the same by a trial, at the edge however its
// sessions are reported, cut and reloaded, and again from its records.
//
//meridian:deep
func TestPayingPromotionsCostTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(21, 5))
	took, records, hours, fell := 0, 0, 0, 0
	for run := range 80 {
		o := voice()
		u := &o.Usage[0]
		for i := range u.Rates {
			u.Rates[i].Price = tariff.Price{Amount: money.Amount(rng.Int64N(200_000)), Per: []int64{1, 7, 60}[rng.IntN(3)]}
		}
		if rng.IntN(2) == 0 {
			o.Allowances = []tariff.Allowance{{Name: "minutes", Unit: tariff.Seconds, Amount: 600 * (1 + rng.Int64N(3)), Filter: tariff.Filter{Zones: []string{"home", "mobile"}}}}
		}
		o.Windows = []tariff.Window{{Name: "morning", From: 7 * 3600, To: 9 * 3600}, {Name: "day", From: 8 * 3600, To: 20 * 3600}}
		falls := rng.IntN(4) == 0
		if falls {
			o.Allowances, u.Destinations = nil, nil
			u.Rates = []tariff.Rate{{Fee: money.Amount(rng.Int64N(2) * 70_000), Next: rng.Int64N(9), Mode: tariff.Volume, Tiers: []tariff.Tier{{UpTo: 100 + rng.Int64N(900), Price: u.Rates[0].Price}, {Flat: money.Amount(rng.Int64N(2) * 50_000), Price: u.Rates[1].Price}}}}
		}
		if rng.IntN(3) == 0 {
			u.Counted, o.Profile.SessionLimit, u.Rates[0].First = tariff.ByPeriod, 1, 0
		}
		some, timed := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }, false
		for i := range 1 + rng.IntN(3) {
			p := tariff.Promotion{ID: fmt.Sprint("p", i), Name: "P", Kind: tariff.Discount, Percent: tariff.Percent(1 + rng.Int64N(int64(tariff.Hundred))), Amount: money.Amount(some(eur)),
				Most: money.Amount(some(20 * eur)), PerPerson: some(9), Order: rng.IntN(3), Exclusive: rng.IntN(9) == 0, Budget: money.Amount(some(2)) * 1_000_000 * eur, Count: some(2) * 1000}
			if rng.IntN(4) == 0 {
				timed, p.From, p.Until = true, t0+rng.Int64N(200_000), t0+300_000+rng.Int64N(300_000)
			}
			if rng.IntN(4) == 0 {
				p.Kind, p.Percent, p.Tenure = tariff.Loyalty, 0, []tariff.TenureTier{{Percent: 10_000}, {Months: 1, Percent: 500_000}}
			} else if rng.IntN(3) == 0 {
				p.Kind, p.Window, hours = tariff.HappyHours, []string{"morning", "day"}[rng.IntN(2)], hours+1
			}
			if falls {
				p.Amount, p.Most, p.PerPerson, p.Budget, p.Count, fell = 0, 0, 0, 0, 0, fell+1
			}
			o.Promotions = append(o.Promotions, p)
		}
		cash := money.Amount(1+rng.Int64N(200)) * eur
		sessions := randomSessions(rng, 16, "+4930123", "+49151", "0151", "030", "+88161")
		if want, got := asTrial(t, o, cash, sessions), asEdge(t, o, cash, sessions); want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Promotions, sessions)
		}
		if len(o.Allowances) == 0 {
			once := make([]spoken, len(sessions))
			for i, s := range sessions {
				once[i] = spoken{s.called, s.start, s.reports[len(s.reports)-1:]}
			}
			if all, one := asEdge(t, o, 1_000_000*eur, sessions), asEdge(t, o, 1_000_000*eur, once); all != one && !timed {
				t.Fatalf("run %d: in reports %s, in one %s\n%+v\n%+v", run, all, one, o.Promotions, sessions)
			}
		}
		r := newRegion(t, cash, o)
		r.limits(o)
		for i, s := range sessions {
			r.tick(max(s.start-r.now, 0))
			for _, n := range s.reports {
				r.call(command.Interim, fmt.Sprint(i), s.called, s.start, n)
			}
			r.call(command.Stop, fmt.Sprint(i), s.called, s.start, s.reports[len(s.reports)-1])
		}
		records += r.explained(o)
		for _, e := range r.entries {
			if e.Kind == journal.KindUsage && len(e.Usage.Parts) > 0 {
				if off, _ := e.Usage.Parts[0].Off(); len(off) > 0 {
					took++
				}
			}
		}
	}
	if took < 200 || records < 600 || hours < 20 || fell < 20 {
		t.Errorf("%d records, promotions paid a part of %d; %d had hours, %d volume tiers: too few", records, took, hours, fell)
	}
}

// By hand: half of 1.00 a minute, of a slice of 3.00, with 10.00 on account: that lasts 13
// minutes, and both are held for it. Three minutes take 1.50 of each; the next call finds
// 1.50, and when that is gone it costs 1.00.
func TestABudgetPaysUsageAsFarAsTheSliceGoes(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Budget: 100 * eur, Count: 2}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	budget, count := feed.BudgetBucket(o.ID, "half"), feed.CountBucket(o.ID, "half")
	r := newRegion(t, 10*eur, o)
	slice := func(bucket string, unit journal.Unit, granted, reclaim, low int64) {
		r.feed(feed.KindLease, bucket, &feed.Lease{Bucket: bucket, Account: feed.BudgetAccount(o.ID, "half"), Unit: unit, Epoch: 1, Granted: granted, ReclaimTo: reclaim, LowWater: low})
	}
	slice(budget, "EUR", int64(3*eur), 0, int64(eur))
	slice(count, "events", 2, 0, 0)
	r.want("13 minutes", r.login("s1").LimitUnits, 780)
	r.want("nothing of the slice is left for others", r.s.buckets.get(budget).Available(), 0)
	r.acct(command.Start, "s1", r.now, 0, 0)
	start := r.now
	r.acct(command.Interim, "s1", start, 61, 0)
	r.reloaded()
	r.acct(command.Stop, "s1", start, 180, 0)
	r.want("both pay", r.paid(), "half:0=-1500000, usage:180=3000000, charge 1500000")
	r.want("of the budget", r.sum(journal.KindPromoted), 1_500_001) // and one of the times
	r.want("free again", r.s.buckets.get(budget).Available(), 1_500_000)
	r.explained(o)
	r.entries = nil
	r.tick(100)
	r.want("8.50 and 1.50", r.login("s2").LimitUnits, 600)
	start = r.now
	r.acct(command.Start, "s2", start, 0, 0)
	r.acct(command.Interim, "s2", start, 240, 0) // 4.00, of which the budget pays 1.50
	r.acct(command.Stop, "s2", start, 300, 0)
	r.want("then it is whole", r.paid(), "half:0=-1500000, usage:300=5000000, charge 3500000")
	r.want("asked for twice the mark, when all was held", slices.Contains(r.wanted(), Wanted{Bucket: budget, Total: int64(5 * eur)}), true)
	r.explained(o)
	r.entries = nil
	slice(budget, "EUR", int64(9*eur), 0, int64(eur))
	r.tick(100)
	r.want("5.00 are left, and no third time", r.login("s3").LimitUnits, 300)
	r.reloaded()
}

// Who has no money makes the calls that a promotion pays in full, and is cut off, or not let
// in, after them.
func TestAPromotionPaysForWhoHasNoMoney(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "hello", Name: "Hello", Kind: tariff.Discount, Amount: 5 * eur, PerPerson: 2}}
	r := newRegion(t, 0, o)
	for i := range 2 {
		id := fmt.Sprint("s", i)
		r.want("five minutes", r.login(id).LimitUnits, 300)
		start := r.now
		r.acct(command.Start, id, start, 0, 0)
		r.acct(command.Interim, id, start, 200, 0)
		r.want("goes on", r.cutOff(), i > 0)
		r.acct(command.Interim, id, start, 300, 0)
		r.want("cut off", r.cutOff(), true)
		r.acct(command.Stop, id, start, 306, 0)
		r.tick(400)
	}
	r.want("six seconds each are owed", r.sum(journal.KindOverrun), 200_000)
	r.want("no third call", r.login("s3").Reason, command.ReasonNoBalance)
	r.explained(o)
}

// A new version of the offering in mid-call gives no amount twice, and counts the call once.
func TestAnAmountIsGivenOnceWhateverVersions(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "off", Name: "Off", Kind: tariff.Discount, Amount: eur, PerPerson: 1}}
	r := newRegion(t, 100*eur, o)
	start := r.now
	r.acct(command.Start, "s1", start, 0, 0)
	r.acct(command.Interim, "s1", start, 30, 0)
	next := *o
	next.Version, next.ValidFrom = 2, start+30
	next.Usage = tariff.PerUnit(tariff.Seconds, 2*eur, 60)
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, 2), &next)
	r.tick(60)
	r.acct(command.Interim, "s1", start, 60, 0)
	r.acct(command.Stop, "s1", start, 120, 0)
	r.want("0.50 before, and 0.50 of the next minute", r.paid(), "off:0=-500000, usage:30=500000, off:0=-500000, usage:90=3000000, charge 2500000")
	r.want("one call", r.s.subscriptions.get("sub").Contract.Times("off"), 1)
}

// Tickets of 13.00 are 1.00 less, twice in all and one by one: 24.00 are enough for both, and who
// has 12.99 gets none.
func TestAPromotionOnWhatIsSold(t *testing.T) {
	o := messages()
	o.Promotions = []tariff.Promotion{{ID: "off", Name: "Off", Kind: tariff.Discount, Amount: eur, Count: 2, Applies: []string{"tickets"}}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 25*eur-1, o) // 1.00 is the fee
	r.limits(o)
	r.want("two at once", r.sell("e0", "tickets", 2, "").Reason, command.ReasonOneByOne)
	r.want("one", r.sell("e1", "tickets", 1, "").Code, command.OK)
	r.want("11.99 are too little", r.sell("e2", "tickets", 1, "").Reason, command.ReasonNoBalance)
	r.want("what was refused took no time", r.s.buckets.get(feed.CountBucket(o.ID, "off")).Available(), 1)
	r.grant(38*eur-1, 0, 0)
	r.want("another", r.sell("e2", "tickets", 1, "").Code, command.OK)
	r.reloaded()
	r.want("the third is whole", r.sell("e3", "tickets", 1, "").Reason, command.ReasonNoBalance)
	r.want("charged", r.sum(journal.KindCharge), 24*eur)
	r.want("times", r.sum(journal.KindPromoted), 2)
	r.explained(o)
}

// A promotion that ends in mid-call leaves half of 1.00 for the full price: 29 seconds more at the
// next report, and not the minute that was held at half of it.
func TestAPayingPromotionEndsInMidCall(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, PerPerson: 9, Until: t0 + 61}}
	r := newRegion(t, eur, o)
	r.want("two minutes", r.login("s1").LimitUnits, 120)
	r.acct(command.Start, "s1", t0+1, 0, 0)
	r.acct(command.Interim, "s1", t0+1, 60, 0)
	r.reloaded()
	r.tick(60)
	r.acct(command.Interim, "s1", t0+1, 61, 0)
	list := r.s.Effects(9)
	r.want("told", list[len(list)-1].Limit, 90)
	r.acct(command.Stop, "s1", t0+1, 90, 0)
	r.want("all is paid", r.paid(), "half:0=-500000, usage:90=1500000, charge 1000000")
	r.explained(o)
}

// A new version takes over between two reports: who has no money makes the rest of the call that a
// promotion pays for, and no more.
func TestANewVersionLeavesWhatAPromotionPaysAhead(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "hello", Name: "Hello", Kind: tariff.Discount, Amount: 5 * eur, PerPerson: 1}}
	r := newRegion(t, 0, o)
	r.want("five minutes", r.login("s").LimitUnits, 300)
	start := r.now
	r.acct(command.Start, "s", start, 0, 0)
	r.acct(command.Interim, "s", start, 60, 0)
	next := *o
	next.Version, next.ValidFrom = 2, start+100
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, 2), &next)
	r.tick(200)
	r.acct(command.Interim, "s", start, 200, 0) // used by the first version
	r.want("goes on", r.cutOff(), false)
	r.want("100 seconds are left", r.s.findSession("nas", "s", session.Report{Event: start}).Limit, 300)
}

// What a session does not hold of a promotion's slice any more goes back to the centre when that
// has asked for it, though the session goes on.
func TestASliceThatIsAskedBackIsReturnedInMidCall(t *testing.T) {
	o := perMinute()
	o.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Budget: 100 * eur, Until: t0 + 61}}
	budget := feed.BudgetBucket(o.ID, "half")
	r := newRegion(t, 20*eur, o)
	r.slice(budget, "EUR", int64(3*eur), 0, 0)
	r.login("s")
	r.acct(command.Start, "s", t0+1, 0, 0)
	r.slice(budget, "EUR", int64(3*eur), int64(3*eur), 0)
	r.want("it is held", r.sum(journal.KindReturned), 0)
	r.tick(60)
	r.acct(command.Interim, "s", t0+1, 60, 0)
	r.tick(10)
	r.acct(command.Interim, "s", t0+1, 70, 0)
	r.want("but for 0.50", r.sum(journal.KindReturned), 5*eur/2)
}
