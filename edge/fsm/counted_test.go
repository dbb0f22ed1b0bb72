package fsm

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// eachMonth is 1 GB a month free, then 2.00 a GB up to 3 GB in all, 1.00 beyond, at most
// 6.00 a month; a notice at 2 GB, each month.
func eachMonth() *tariff.Offering {
	o := perGigabyte()
	gb := int64(1_000_000_000)
	o.ID = "monthly"
	o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Free: tariff.Free{Units: gb}, MaxPeriod: 6 * eur,
		Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 2 * gb, Price: tariff.Price{Amount: 2 * eur, Per: gb}}, {Price: tariff.Price{Amount: eur, Per: gb}}}}}}}
	o.Thresholds = []tariff.Threshold{{Name: "much", On: "data", Metric: tariff.Used, Value: 2 * gb, Recurring: true}}
	o.Profile.SessionLimit = 2
	return o
}

func (r *region) octets(status command.Status, id string, start, seconds int64, octets uint64) {
	r.t.Helper()
	if res := r.acct(status, id, start, seconds, octets); res.Code != command.OK && res.Code != command.Repeated {
		r.t.Fatalf("%s: %d", id, res.Code)
	}
}

// Worked by hand: of 0.6, 0.8, 1 and 5 GB in four sessions of a month 1 GB is free, 2 GB
// cost 4.00 and the next 2 GB 2.00: then the maximum is reached.
func TestTiersGoOnOverTheMonth(t *testing.T) {
	o := eachMonth()
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 20*eur, o)
	var charges []string
	for i, mb := range []uint64{600, 800, 1000, 5000} {
		r.entries = nil
		id, start := fmt.Sprint("s", i), r.now
		r.octets(command.Start, id, start, 0, 0)
		for k := range uint64(5) {
			r.octets(command.Interim, id, start, int64(k+1)*1000, mb*1_000_000*(k+1)/5)
			r.reloaded()
		}
		r.octets(command.Stop, id, start, 5000, mb*1_000_000)
		charges = append(charges, plain(r.sum(journal.KindCharge)))
		r.tick(5000)
	}
	r.want("charges", strings.Join(charges, " "), "0 800000 2000000 3200000")
	r.want("left", r.available(), 14*eur)
}

// t0 is the 15th of January 2027, 08:00: on the 1st of February the count begins anew, and
// a stretch belongs to the month in which it began.
func TestANewMonthCountsAnew(t *testing.T) {
	r := newRegion(t, 20*eur, eachMonth())
	const february = 1_801_440_000
	r.days(16)
	r.tick(february - 3600 - r.now)
	start := r.now
	r.octets(command.Start, "s", start, 0, 0)
	r.octets(command.Interim, "s", start, 1000, 1_500_000_000) // 0.5 GB beyond: 1.00
	r.octets(command.Interim, "s", start, 3500, 1_500_000_000)
	r.tick(3700)
	r.octets(command.Interim, "s", start, 3700, 2_500_000_000) // began in January: 2.00
	r.reloaded()
	r.octets(command.Interim, "s", start, 5000, 3_700_000_000) // 1 GB free, 0.2: 0.40
	r.octets(command.Stop, "s", start, 6000, 3_700_000_000)
	r.want("paid", r.paid(), "data:1000000000=0, 1:500000000=1000000, charge 1000000, 1:1000000000=2000000, charge 2000000, data:1000000000=0, 1:200000000=400000, charge 400000")
	var periods, notices []string
	for _, e := range r.entries {
		if e.Kind == journal.KindUsage {
			periods = append(periods, fmt.Sprint(e.Usage.Parts[0].Period))
		}
		if e.Kind == journal.KindNotice {
			notices = append(notices, fmt.Sprint(e.Ref, e.Quantity))
		}
	}
	r.want("notices", notices, "[much2500000000]")
	r.want("periods", periods, fmt.Sprintf("[%d %[1]d %d]", february-31*86400, february))
}

// Several weeks or days are counted from Monday, 5 January 1970: a fortnight and three days end
// with the 17th of January, on the third day of t0. 1.5 GB in each period are 1.00.
func TestSeveralWeeksOrDaysCountAnew(t *testing.T) {
	for _, every := range []tariff.Period{{Unit: tariff.Week, Count: 2}, {Unit: tariff.Day, Count: 3}} {
		o := eachMonth()
		o.Usage[0].Every = &every
		if err := o.Publishable(); err != nil {
			t.Fatal(err)
		}
		r := newRegion(t, 20*eur, o)
		end := int64(t0 - 8*3600 + 3*86400)
		for i, at := range []int64{end - 3600, end + 3600} {
			r.days((at - r.now) / 86400)
			r.tick(at - r.now)
			id, start := fmt.Sprint("s", i), r.now
			r.octets(command.Start, id, start, 0, 0)
			r.octets(command.Stop, id, start, 600, 1_500_000_000)
			r.reloaded()
		}
		r.want("left", r.available(), 18*eur)
	}
}

// Two sessions beside each other count together, and each record goes on where the one
// before it ended, whichever session it is of.
func TestSessionsCountTogether(t *testing.T) {
	r := newRegion(t, 20*eur, eachMonth())
	r.octets(command.Start, "a", t0, 0, 0)
	r.octets(command.Start, "b", t0+1, 0, 0)
	rng := rand.New(rand.NewPCG(3, 3))
	var in [2]uint64
	for k := range 40 {
		i := rng.IntN(2)
		in[i] += rng.Uint64N(100_000_000)
		r.octets(command.Interim, []string{"a", "b"}[i], t0+int64(i), int64(k+1)*60, in[i])
		if rng.IntN(6) == 0 {
			r.reloaded()
		}
	}
	r.octets(command.Stop, "a", t0, 6000, in[0])
	r.octets(command.Stop, "b", t0+1, 6000, in[1])
	var quantity int64
	var charged money.Amount
	for _, e := range r.entries {
		if e.Kind != journal.KindUsage {
			continue
		}
		for _, p := range e.Usage.Parts {
			if p.Before.Quantity != quantity || p.Before.Charged != charged {
				t.Fatalf("a record goes on from %d at %s, the one before ended at %d at %s", p.Before.Quantity, p.Before.Charged, quantity, charged)
			}
			for _, x := range p.Slices {
				quantity, charged = quantity+x.Quantity, charged+x.Amount
			}
		}
	}
	r.want("all of it", quantity, int64(in[0]+in[1]))
	beyond := quantity - 1_000_000_000
	want := min(beyond, 2_000_000_000)*2 + max(beyond-2_000_000_000, 0)
	r.want("charged", int64(charged), min(want/1000, 6_000_000))
	r.want("and paid", r.sum(journal.KindCharge), charged)
}

// A new version in the middle of the month goes on with what was used and paid: nothing
// is free twice, and a lower maximum gives nothing back and asks for nothing more.
func TestAVersionGoesOnWithTheMonth(t *testing.T) {
	for _, c := range []struct {
		name string
		most money.Amount
		want money.Amount
	}{{"the same maximum", 6 * eur, 3_500_000 + 500_000}, {"a lower one", 2 * eur, 3_500_000}} {
		o := eachMonth()
		next := eachMonth()
		next.Version, next.ValidFrom, next.Usage[0].MaxPeriod = 2, t0+50, c.most
		r := newRegion(t, 20*eur, o)
		r.octets(command.Start, "s", t0, 0, 0)
		r.octets(command.Interim, "s", t0, 60, 2_750_000_000) // 1.75 beyond: 3.50
		r.feed(feed.KindOffering, "monthly@2", next)
		r.octets(command.Interim, "s", t0, 120, 3_000_000_000)
		r.octets(command.Stop, "s", t0, 121, 3_000_000_000)
		r.want(c.name, r.sum(journal.KindCharge), c.want)
		r.want("given back", r.sum(journal.KindRefund), 0)
	}
}

// What is held ahead is what the next units of the month cost.
func TestAHoldIsOfTheMonthsPrice(t *testing.T) {
	r := newRegion(t, 20*eur, eachMonth())
	r.want("free", fmt.Sprint(r.login("s1").LimitUnits, r.s.buckets.get("a/cash").H), "100000000 0")
	r.octets(command.Start, "s1", t0, 0, 0)
	r.octets(command.Stop, "s1", t0, 60, 950_000_000)
	r.want("half of it", fmt.Sprint(r.login("s2").LimitUnits, r.s.buckets.get("a/cash").H), "100000000 100000")
	r.octets(command.Start, "s2", t0+60, 0, 0)
	r.octets(command.Stop, "s2", t0+60, 60, 9_000_000_000)
	r.want("at the maximum", fmt.Sprint(r.login("s3").LimitUnits, r.s.buckets.get("a/cash").H), "100000000 0")
}

// A random tariff that is counted by period comes to the same by `meridian rate`.
func TestCountedByPeriodCostsTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(8, 8))
	var paid, overrun int
	for run := range 160 {
		o := perMinute()
		some := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }
		price := func() tariff.Price {
			return tariff.Price{Amount: money.Amount(rng.Int64N(200_000)), Per: []int64{1, 7, 60}[rng.IntN(3)]}
		}
		every := []*tariff.Period{nil, {Unit: tariff.Day, Count: 1}, {Unit: tariff.Week, Count: 1}, {Unit: tariff.HalfMonth, Count: 1}, {Unit: tariff.Month, Count: 2}, {Unit: tariff.Day, Count: 3}, {Unit: tariff.Week, Count: 2}}[rng.IntN(7)]
		u := tariff.Usage{Name: "use", Unit: tariff.Seconds, Counted: tariff.ByPeriod, Every: every, Free: tariff.Free{Units: some(2000)}}
		if rng.IntN(2) == 0 {
			u.MaxPeriod = money.Amount(1+rng.Int64N(50)) * eur
		}
		if rng.IntN(2) == 0 { // what is each session's own: they follow each other
			u.Free.Events, u.MinEvent = some(4), money.Amount(some(2_000_000))
			u.MaxEvent = (u.MinEvent + money.Amount(some(4_000_000))) * money.Amount(rng.Int64N(2))
		}
		r := tariff.Rate{Fee: money.Amount(some(300_000)), Next: some(60)}
		if rng.IntN(3) == 0 {
			r.MaxCost, r.AfterMax = money.Amount(1+rng.Int64N(5_000_000)), tariff.FreeAfter
		}
		if rng.IntN(2) == 0 {
			r.Mode = tariff.Graduated
			r.Tiers = []tariff.Tier{{UpTo: 600, Price: price(), Flat: money.Amount(some(90_000))}, {UpTo: 2000, Price: price(), Step: some(400)}, {Price: price()}}
		} else {
			r.Price = price()
		}
		u.Rates = []tariff.Rate{r}
		if rng.IntN(2) == 0 {
			o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7 * 3600}}
			night := r
			night.Window, night.Mode, night.Tiers, night.Price = "night", "", nil, price()
			u.Rates = append(u.Rates, night)
		}
		if rng.IntN(3) == 0 { // all of a period's usage by the tier that it reaches
			u.Free.Events, u.MinEvent, u.MaxEvent, o.Profile.SessionLimit = 0, 0, 0, 2
			u.Rates = []tariff.Rate{{Mode: tariff.Volume, Fee: r.Fee, Next: r.Next, Tiers: []tariff.Tier{{UpTo: 500, Price: price(), Flat: money.Amount(some(90_000))}, {UpTo: 1500, Price: price()}, {Price: price()}}}}
		}
		o.Usage = []tariff.Usage{u}
		if rng.IntN(2) == 0 {
			o.Zone, o.TZData = "Asia/Tokyo", zones.Latest
		}
		cash := money.Amount(1+rng.Int64N(200)) * eur
		sessions := randomSessions(rng, 14, "")
		want, got := asTrial(t, o, cash, sessions), asEdge(t, o, cash, sessions)
		if want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Usage, sessions)
		}
		paid, overrun = paid+strings.Count(got, "money"), overrun+strings.Count(got, "overrun")
	}
	if paid < 60 || overrun < 10 {
		t.Errorf("%d runs paid, %d overran: too few of a kind", paid, overrun)
	}
}

// Sessions beside each other go on with one count, each with one fee, however their reports
// come in turns; at the edge and by `meridian rate`.
func TestSessionsBesideEachOtherCostTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(4, 9))
	for run := range 80 {
		o := perMinute()
		price := func() tariff.Price {
			return tariff.Price{Amount: money.Amount(rng.Int64N(200_000)), Per: []int64{1, 7, 60}[rng.IntN(3)]}
		}
		o.Windows = []tariff.Window{{Name: "morning", To: 8*3600 + 900}} // 15 minutes after the first begins
		o.Usage = []tariff.Usage{{Name: "use", Unit: tariff.Seconds, Counted: tariff.ByPeriod, Free: tariff.Free{Units: rng.Int64N(2) * rng.Int64N(900)}, MaxPeriod: money.Amount(rng.Int64N(2)*(1+rng.Int64N(20))) * eur, Rates: []tariff.Rate{
			{Fee: money.Amount(rng.Int64N(300_000)), Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 600, Price: price()}, {Price: price()}}}, {Window: "morning", Price: price()}}}}
		o.Profile.SessionLimit = 3
		sessions := randomSessions(rng, 5, "")
		for i := range sessions {
			sessions[i].start = t0 + 10 + rng.Int64N(1200)
		}
		const cash = 10_000 * eur // what one of them holds is not there for the others
		if want, got := asTrial(t, o, cash, sessions), asEdge(t, o, cash, sessions); want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Usage, sessions)
		}
	}
}

// What one session has used is watched, too: 100 MB of each, and once 300 MB. By hand: of
// sessions of 90, 250 and 320 MB the last two pass the first, and one the other.
func TestThresholdsOfASession(t *testing.T) {
	const mb = 1_000_000
	o := perGigabyte()
	o.Thresholds = []tariff.Threshold{{Name: "each", On: "usage", Metric: tariff.Used, Value: 100 * mb, Recurring: true, Actions: []tariff.Action{{Do: tariff.Credit, Balance: tariff.MoneyBalance, Amount: int64(eur)}}},
		{Name: "once", On: "usage", Metric: tariff.Used, Value: 300 * mb}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 20*eur, o)
	for i, size := range []uint64{90, 250, 320, 310} {
		id, start := fmt.Sprint("s", i), r.now
		r.octets(command.Start, id, start, 0, 0)
		for k := range uint64(5) {
			r.octets(command.Interim, id, start, int64(k+1)*60, size*mb*(k+1)/5)
			r.reloaded()
		}
		r.octets(command.Stop, id, start, 300, size*mb)
		r.tick(600)
	}
	fired := ""
	for _, e := range r.entries {
		if e.Kind == journal.KindNotice {
			fired += fmt.Sprint(e.Ref, " ", e.Quantity/mb, " ")
		}
	}
	r.want("fired", fired, "each 100 each 128 once 320 each 124 ")
	r.want("given", r.sum(journal.KindGiven), 3*eur)
}

// A day pass is due for a day of which a session reports no octet: the account pays it,
// once, and the day's octets within it cost no more.
func TestAnIdleDayPaysItsFlatPart(t *testing.T) {
	o := perGigabyte()
	mb := int64(1_000_000)
	o.Usage = []tariff.Usage{{Name: "abroad", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1},
		Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{
			{UpTo: 500 * mb, Flat: 2_990_000, Price: tariff.Price{Per: mb}}, {Price: tariff.Price{Amount: eur, Per: 100 * mb}, Step: 100 * mb}}}}}}
	r := newRegion(t, 20*eur, o)
	r.octets(command.Start, "s", t0, 0, 0)
	r.octets(command.Interim, "s", t0, 600, 0)
	r.reloaded()
	r.octets(command.Interim, "s", t0, 1200, 400_000_000)
	r.octets(command.Stop, "s", t0, 1800, 501_000_000) // a megabyte beyond: 1.00
	r.want("charged and overrun", fmt.Sprint(r.sum(journal.KindCharge), " ", r.sum(journal.KindOverrun)), "3.99 0.00")
	r.want("left", r.available(), 20*eur-3_990_000)
}

// An acquired branch's dial-up, by hand: 0.10 and 0.06 a started minute, at least 0.50 each
// time, counted over the month. A minute is 0.50, ten are 0.70, and so is the sum.
func TestADialInOfAMonthCostsAtLeast(t *testing.T) {
	o := perMinute()
	o.Usage = []tariff.Usage{{Name: "dial-up", Unit: tariff.Seconds, Counted: tariff.ByPeriod, MinEvent: 500_000, Rates: []tariff.Rate{{Fee: 100_000, Price: tariff.Price{Amount: 60_000, Per: 60}, Next: 60}}}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10*eur, o)
	for i, c := range []struct {
		reports []int64
		want    money.Amount // in all
	}{{[]int64{30, 60}, 500_000}, {[]int64{60, 300, 600}, 1_200_000}, {[]int64{0}, 1_200_000}, {[]int64{1, 61}, 1_700_000}} {
		id, start := fmt.Sprint("s", i), r.now
		r.octets(command.Start, id, start, 0, 0)
		for _, n := range c.reports {
			r.octets(command.Interim, id, start, n, 0)
			r.reloaded()
		}
		r.octets(command.Stop, id, start, c.reports[len(c.reports)-1], 0)
		r.want(id, r.sum(journal.KindCharge), c.want)
		r.tick(3600)
	}
}

// Who changes the offering when a month has begun has used the end of the old one by the old: what
// his session reports of it then goes on with that month's count, whatever the new one counts.
func TestAChangeAtAMonthsEndKeepsItsCount(t *testing.T) {
	r := newRegion(t, 20*eur, eachMonth())
	r.feed(feed.KindOffering, feed.OfferingKey("least", 1), atLeast())
	r.reach(february - 1000)
	start := r.now
	r.octets(command.Start, "s", start, 0, 0)
	r.tick(900)
	r.octets(command.Interim, "s", start, 900, 1_500_000_000) // 0.5 GB beyond: 1.00
	r.tick(160)
	r.want("change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "least"}), "executed")
	r.tick(100)
	r.octets(command.Interim, "s", start, 1160, 2_000_000_000) // began in January: 1.00
	r.octets(command.Stop, "s", start, 1200, 2_000_000_000)
	r.want("paid", r.paid(), "data:1000000000=0, 1:1000000000=2000000, charge 2000000")
}
