package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A new version comes into force while a call runs: the fee is settled, and free units
// go on. By hand, at 1.00 a minute with a fee of 0.20 and 30 s free, reports at 90, 150
// and 210 s: 0.20 and 180 s, 3.20, by one version or two. By a second version of 3.00 a
// minute the last 60 s cost 2.00 more. Of a call that used 20 s before, 10 are free by
// the second: 150 s − 30 s and 0.20 are 2.20. A version with 90 s free, too, leaves those
// that were not used.
func TestANewVersionGoesOnWithTheCall(t *testing.T) {
	for _, c := range []struct {
		name    string
		from    int64 // valid, after the start of the call
		reports []int64
		fee     money.Amount // of the second version
		free    int64
		price   money.Amount
		window  bool // the first version has windows: it keeps more of a session than two numbers
		want    money.Amount
	}{
		{"the same price", 100, []int64{90, 150, 210}, 200_000, 30, eur, false, 3_200_000},
		{"the same price, after windows", 100, []int64{90, 150, 210}, 200_000, 30, eur, true, 3_200_000},
		{"dearer", 100, []int64{90, 150, 210}, 200_000, 30, 3 * eur, false, 5_200_000},
		{"another fee", 100, []int64{90, 150, 210}, 900_000, 30, eur, false, 3_200_000},
		{"free units that are left", 10, []int64{20, 150}, 200_000, 30, eur, false, 2_200_000},
		// of 90 s free 70 are left: 150 − 20 − 70 = 60 s, and no fee was settled yet: 0.20
		{"more free units", 10, []int64{20, 150}, 200_000, 90, eur, false, 1_200_000},
	} {
		o := perMinute()
		o.Usage[0].Rates[0].Fee, o.Usage[0].Free.Units = 200_000, 30
		o.Usage[0].Rates[0].Price = tariff.Price{Amount: eur, Per: 60}
		next := *o
		next.Version, next.ValidFrom = 2, t0+c.from
		next.Usage = append([]tariff.Usage(nil), o.Usage...)
		next.Usage[0].Rates = []tariff.Rate{{Fee: c.fee, Price: tariff.Price{Amount: c.price, Per: 60}}}
		next.Usage[0].Free.Units = c.free
		if c.window {
			o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7 * 3600}}
			night := o.Usage[0].Rates[0]
			night.Window = "night"
			o.Usage[0].Rates = append([]tariff.Rate{night}, o.Usage[0].Rates...)
		}
		r := newRegion(t, 20*eur, o)
		r.feed(feed.KindOffering, feed.OfferingKey(next.ID, 2), &next)
		r.acct(command.Start, "s", t0, 0, 0)
		for i, at := range c.reports {
			r.tick(t0 + at - r.now)
			status := command.Interim
			if i == len(c.reports)-1 {
				status = command.Stop
			}
			r.acct(status, "s", t0, at, 0)
			r.reloaded()
		}
		if got := r.sum(journal.KindCharge); got != c.want {
			t.Errorf("%s: %s, want %s (%s)", c.name, got, c.want, r.paid())
		}
	}
}

// Tiers, minimum and maximum go on in the second version, by hand: 100 s at 10.00 and
// then, by a second version, 100 s at 4.00 are 1400.00, where the first of its own tiers
// would ask 1000.00 more. The first version is one of two numbers, one that windows make
// keep all, or one with an allowance that pays nothing of it.
func TestTiersAndBoundsGoOnWithTheSession(t *testing.T) {
	price := func(amount money.Amount) tariff.Price { return tariff.Price{Amount: amount * eur, Per: 1} }
	graduated := func(second money.Amount) tariff.Usage {
		return tariff.Usage{Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 100, Price: price(10)}, {Price: price(second)}}}}}
	}
	plain := func(amount money.Amount) tariff.Usage {
		return tariff.Usage{Rates: []tariff.Rate{{Price: price(amount)}}}
	}
	bounded := func(least, most money.Amount) tariff.Usage {
		u := plain(10)
		u.MinEvent, u.MaxEvent = least*eur, most*eur
		return u
	}
	stepped := plain(1)
	stepped.Rates[0].Next = 60
	type A = []money.Amount
	for _, c := range []struct {
		name     string
		versions []tariff.Usage // each from the report on that it prices
		reports  []int64        // session time
		want     A              // charged up to there, in EUR
	}{
		{"tiers", []tariff.Usage{graduated(1), graduated(4), plain(2), graduated(3)}, []int64{100, 200, 210, 211}, A{1000, 1400, 1420, 1423}},
		{"one price, then another", []tariff.Usage{plain(1), plain(2), graduated(3)}, []int64{80, 90, 120}, A{80, 100, 100 + 100 + 60}},
		{"maximum", []tariff.Usage{bounded(0, 1500), bounded(0, 1500), bounded(0, 1000), bounded(0, 1600)}, []int64{120, 200, 210, 300}, A{1200, 1500, 1500, 1600}},
		{"minimum", []tariff.Usage{bounded(500, 0), bounded(500, 0), bounded(600, 0), plain(10)}, []int64{10, 20, 30, 70}, A{500, 500, 600, 700}},
		{"steps", []tariff.Usage{stepped, plain(2), plain(2)}, []int64{90, 110, 130}, A{120, 120, 140}},
	} {
		for _, kind := range []string{"plain", "windows", "allowance"} {
			var list []*tariff.Offering
			for i := range c.versions {
				o := perMinute()
				o.Version = uint32(i + 1)
				if i > 0 {
					o.ValidFrom = t0 + c.reports[i-1]
				}
				u := c.versions[i]
				u.Name, u.Unit = o.Usage[0].Name, o.Usage[0].Unit
				o.Usage = []tariff.Usage{u}
				if kind == "windows" && i%2 == 0 {
					o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7 * 3600}}
					night := u.Rates[0]
					night.Window = "night"
					o.Usage[0].Rates = append([]tariff.Rate{night}, u.Rates...)
				}
				if kind == "allowance" && i%2 == 1 {
					o.Allowances = []tariff.Allowance{{Name: "bytes", Unit: tariff.Bytes, Amount: 1}}
				}
				list = append(list, o)
			}
			r := newRegion(t, 5000*eur, list[0])
			for i, o := range list[1:] {
				r.feed(feed.KindOffering, feed.OfferingKey(o.ID, uint32(i+2)), o)
			}
			r.acct(command.Start, "s", t0, 0, 0)
			for i, at := range c.reports {
				r.tick(t0 + at - r.now)
				r.acct(command.Interim, "s", t0, at, 0)
				got := r.sum(journal.KindCharge)
				for _, sess := range r.s.sessions {
					for _, p := range sess.Pending {
						got += money.Amount(p.Amount)
					}
				}
				if got != c.want[i]*eur {
					t.Errorf("%s, %s: %s after %d s, want %d (%s)", c.name, kind, got, at, c.want[i], r.paid())
				}
				r.reloaded()
			}
		}
	}
}
