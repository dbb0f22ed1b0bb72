package fsm

import (
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// thirdOff is 0.10 a minute, less 33.3333 % until an instant.
func thirdOff(until int64) *tariff.Offering {
	o := perMinute()
	o.Usage = tariff.PerUnit(tariff.Seconds, eur/10, 60)
	o.Promotions = []tariff.Promotion{{ID: "spring", Name: "Spring", Kind: tariff.Discount, Percent: 333_333, Until: until}}
	return o
}

// By hand: a second costs 1666.67 micro-units, less 33.3333 % 1111.11; 7 seconds in seven
// reports 7777.78, of which 7777 are charged. Then the promotion ends: 5 more come to 8333.33,
// and 16111.11 in all. So 8334 are charged for them: what was not charged yet goes on.
func TestAPromotionIsInTheRunningPriceOfUsage(t *testing.T) {
	o := thirdOff(t0 + 107)
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10*eur, o)
	r.login("s1")
	r.acct(command.Start, "s1", t0+100, 0, 0)
	for n := range int64(7) {
		r.acct(command.Interim, "s1", t0+100, n+1, 0)
		r.reloaded()
	}
	r.want("less", 10*eur-r.free(), 7777)
	r.acct(command.Interim, "s1", t0+100, 10, 0)
	r.acct(command.Stop, "s1", t0+100, 12, 0)
	r.want("in two records", r.paid(), "%spring:7=7777, charge 7777, usage:5=8334, charge 8334")
	r.explained(o)
}

// free is the account's money that is neither spent nor, being held, about to be.
func (r *region) free() money.Amount {
	b := r.s.buckets.get("a/cash")
	return money.Amount(b.Available() + b.H)
}

// explained has each record priced again from what stands in it, as explanations and
// corrections do: slice by slice the same.
func (r *region) explained(o *tariff.Offering) (records int) {
	r.t.Helper()
	v, err := replay.NewVersion(o)
	if err != nil {
		r.t.Fatal(err)
	}
	for i := range r.entries {
		e := &r.entries[i]
		if e.Kind != journal.KindUsage || len(e.Usage.Parts) == 0 {
			continue
		}
		var paid []replay.Paid
		for k := i + 1; k < len(r.entries) && r.entries[k].Cut == e.Cut && r.entries[k].Session == e.Session; k++ {
			if c := &r.entries[k]; c.Kind == journal.KindCharge {
				paid = append(paid, replay.Paid{Bucket: c.Bucket, Unit: c.Unit, Amount: c.Amount})
			}
		}
		if _, exact, err := v.Record(e.Session.Start, e.Usage, paid); err != nil || !exact {
			r.t.Fatalf("record %d of %s is not priced again as it was: exact %v, %v: %+v", e.Usage.Number, e.Session, exact, err, e.Usage.Parts)
		}
		records++
	}
	return records
}

// A free month has no price, and its end is one of a session that goes on: what is held
// from then on is held at the price, and who has no money is cut off.
func TestAFreeMonthEndsInMidSession(t *testing.T) {
	o := perGigabyte()
	o.Promotions = []tariff.Promotion{{ID: "try", Name: "First month free", Kind: tariff.Trial, Periods: 1}}
	r := newRegion(t, 0, o)
	r.want("served without money", r.login("s1").Code, command.OK)
	r.tick(t0 + 31*86400 - 9*3600 - r.now) // t0 is 08:00 of a day in January: the month ends at midnight
	start := r.now
	r.acct(command.Start, "s1", start, 0, 0)
	r.acct(command.Interim, "s1", start, 3500, 50_000_000)
	r.want("goes on", r.cutOff(), false)
	r.tick(3700)
	r.acct(command.Interim, "s1", start, 3700, 60_000_000) // began in the free month
	r.acct(command.Interim, "s1", start, 3800, 61_000_000)
	r.want("cut off", r.cutOff(), true)
	r.acct(command.Stop, "s1", start, 3810, 61_000_000)
	r.want("a megabyte at 5.00 a GB is owed", r.sum(journal.KindOverrun), 5000)
	r.want("and no login", r.login("s2").Reason, command.ReasonNoBalance)
}

// cutOff tells whether a Disconnect is under way.
func (r *region) cutOff() bool {
	for _, e := range r.s.effects {
		if e.Kind == EffectDisconnect {
			return true
		}
	}
	return false
}

// Random offerings with promotions of each kind come to the same by `meridian rate`, at the
// edge, and again from its records.
//
//meridian:deep
func TestPromotedCallsCostTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(8, 3))
	records, promoted, together := 0, 0, 0
	for run := range 60 {
		o := voice()
		u := &o.Usage[0]
		percent := func() tariff.Percent { return tariff.Percent(1 + rng.Int64N(int64(tariff.Hundred)-1)) }
		for i := range u.Rates {
			u.Rates[i].Price = tariff.Price{Amount: money.Amount(rng.Int64N(200_000)), Per: []int64{1, 7, 60}[rng.IntN(3)]}
		}
		o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7 * 3600}}
		if rng.IntN(3) == 0 {
			o.Promotions = []tariff.Promotion{{ID: "late", Name: "Late", Kind: tariff.HappyHours, Window: "night", Percent: percent()}}
		} else {
			o.Promotions = []tariff.Promotion{
				{ID: "start", Name: "For a start", Kind: tariff.Discount, Percent: percent(), From: t0 + rng.Int64N(200_000), Until: t0 + 300_000 + rng.Int64N(300_000), Group: "one", Exclusive: rng.IntN(3) == 0},
				{ID: "years", Name: "Faithful", Kind: tariff.Loyalty, Tenure: []tariff.TenureTier{{Percent: percent()}, {Months: 1, Percent: percent()}}, Group: "one"}}
			if rng.IntN(2) == 0 { // one after the other, by percentages that fit together
				o.Promotions[0].Group = ""
				for _, p := range []*tariff.Percent{&o.Promotions[0].Percent, &o.Promotions[1].Tenure[0].Percent, &o.Promotions[1].Tenure[1].Percent} {
					*p = max(*p/10_000, 1) * 10_000
				}
			}
		}
		if rng.IntN(2) == 0 {
			o.Allowances = []tariff.Allowance{{Name: "minutes", Unit: tariff.Seconds, Amount: 600 * (1 + rng.Int64N(3)), Filter: tariff.Filter{Zones: []string{"home", "mobile"}}}}
			if rng.IntN(2) == 0 { // calls to mobiles cost what all others do
				u.Rates[1].Zone = ""
			}
		}
		o.Promotions = o.Promotions[:1+rng.IntN(len(o.Promotions))]
		cash := money.Amount(1+rng.Int64N(200)) * eur
		sessions := randomSessions(rng, 24, "+4930123", "+49151", "0151", "030", "+88161")
		want, got := asTrial(t, o, cash, sessions), asEdge(t, o, cash, sessions)
		if want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Promotions, sessions)
		}
		r := newRegion(t, cash, o)
		for i, s := range sessions {
			r.tick(max(s.start-r.now, 0))
			for _, n := range s.reports {
				r.call(command.Interim, string(rune('a'+i)), s.called, s.start, n)
			}
			r.call(command.Stop, string(rune('a'+i)), s.called, s.start, s.reports[len(s.reports)-1])
		}
		records += r.explained(o)
		for i := range r.entries {
			if u := r.entries[i].Usage; u != nil && len(u.Parts) > 0 && strings.Contains(u.Parts[0].Zone, "%") {
				promoted++
				if strings.Count(u.Parts[0].Zone, "%") > 1 {
					together++
				}
			}
		}
	}
	if records < 1000 || promoted < records/3 || together < 50 {
		t.Errorf("%d records, %d with a promotion, %d with two: too few", records, promoted, together)
	}
}
