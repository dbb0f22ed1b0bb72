package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A call at 1.00 for each started minute goes into an evening that has two minutes for nothing.
func TestAnAllowanceTakesOverWithinAReport(t *testing.T) {
	for name, c := range map[string]struct{ cash, overrun money.Amount }{"money pays a minute": {5 * eur, 0}, "a minute is owed": {0, eur}} {
		t.Run(name, func(t *testing.T) {
			o := perMinute()
			o.Usage[0].Rates = []tariff.Rate{{Next: 60, Price: tariff.Price{Amount: eur, Per: 60}}}
			o.Windows = []tariff.Window{{Name: "evening", From: (t0 + 10) % 86400, To: (t0 + 3600) % 86400}}
			o.Allowances = []tariff.Allowance{{Name: "two", Unit: tariff.Seconds, Amount: 120, Filter: tariff.Filter{Windows: []string{"evening"}}}}
			r := newRegion(t, c.cash, o)
			r.tick(180)
			r.acct(command.Stop, "s", t0, 180, 0)
			r.want("overrun", r.s.OverrunSum, c.overrun)
			r.want("left", r.available(), c.cash-eur+c.overrun)
		})
	}
}

// Minutes of a pack cost 0.02 each, and the only money ends within the report: it pays until then.
func TestAPacksPriceIsPaidByTheMoneyOfItsTime(t *testing.T) {
	o := evenings()
	o.Usage, o.Usage[0].Rates[0].Fee, o.Allowances = o.Usage[:2], 0, o.Allowances[:1]
	r := newRegion(t, 0, o)
	start := r.now
	r.feed(feed.KindLease, "a/bonus", &feed.Lease{Bucket: "a/bonus", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(eur), ExpiresAt: start + 180})
	r.want("login", r.login("c").Code, command.OK)
	r.acct(command.Start, "c", start, 0, 0)
	r.tick(300)
	r.acct(command.Stop, "c", start, 300, 0)
	r.want("three minutes of the pack", r.s.bucket("a/bonus").S, 60_000)
	r.want("two at 0.10", r.s.OverrunSum, 200_000)
}

const nextMidnight = (t0/86400 + 1) * 86400

// anyDaily counts octets by the day, for three sessions at once.
func anyDaily(rng *rand.Rand) *tariff.Offering {
	some := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }
	price := func() tariff.Price { return tariff.Price{Amount: money.Amount(rng.Int64N(9)), Per: 1} }
	o := perGigabyte()
	o.Profile.SessionLimit = 3
	u := &o.Usage[0]
	u.Counted, u.Every, u.Free.Units = tariff.ByPeriod, &tariff.Period{Unit: tariff.Day, Count: 1}, some(3000)
	u.MinEvent, u.MaxEvent = money.Amount(some(5000)), money.Amount(rng.Int64N(2)*20_000)
	u.Rates = []tariff.Rate{{Fee: money.Amount(some(900)), Next: some(1500), Mode: tariff.Graduated}}
	for _, end := range []int64{2000, 9000, 0}[rng.IntN(3):] {
		u.Rates[0].Tiers = append(u.Rates[0].Tiers, tariff.Tier{UpTo: end, Price: price(), Flat: money.Amount(some(900))})
	}
	return o
}

// aroundMidnight has three sessions report in any order while versions follow each other, the second at
// midnight. Replicas agree and the books hold; it tells what was charged.
func aroundMidnight(t *testing.T, seed uint64, versions ...*tariff.Offering) int64 {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	w, err := newTwins(seed, false)
	must(err)
	must(w.longLived())
	for i, v := range versions {
		o := *v
		if o.Version = uint32(i + 1); i > 0 {
			o.ValidFrom = nextMidnight + int64(i-1)*400
		}
		must(w.row(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), &o))
	}
	must(w.row(feed.KindSubscription, "s1", &feed.Subscription{ID: "s1", Account: "a", Login: "u", Offering: "volume"}))
	must(w.row(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(1000 * eur)}))
	const start = nextMidnight - 600
	rng, octets := rand.New(rand.NewPCG(seed, 5)), [3]uint64{}
	for w.now = start; w.now < nextMidnight+1500; w.now += 1 + rng.Int64N(120) {
		must(w.do(&command.Tick{Clocks: []int64{w.now * 1e6}}))
		i := rng.IntN(len(octets))
		octets[i] += rng.Uint64N(1000)
		must(w.do(&command.Accounting{NAS: "nas", SessionID: fmt.Sprint(i), Login: "u", Status: command.Interim, Event: w.now, Seconds: w.now - start, Out: octets[i], Giga: true}))
	}
	must(w.do(&command.CutAll{Limit: 9}))
	must(w.broken("V2"))
	return w.a.bucket("a/cash").S
}

// A report is priced by the version of its beginning, so sessions beside each other have the old and the new
// one by turns. Versions that change nothing change no charge.
//
//meridian:deep
func TestVersionsByTurnsWhateverComes(t *testing.T) {
	eachSeed(t, 40, func(t *testing.T, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 6))
		o := anyDaily(rng)
		if got, want := aroundMidnight(t, seed, o, o, o, o), aroundMidnight(t, seed, o); got != want {
			t.Errorf("four versions alike charge %d, one %d: %+v", got, want, o.Usage)
		}
		aroundMidnight(t, seed, o, anyDaily(rng), anyDaily(rng), anyDaily(rng))
	})
}

func TestASessionThatWasTakenForLostHoldsAgain(t *testing.T) {
	o := perGigabyte()
	o.Reservation.TTLSeconds = 86400
	r := newRegion(t, 100*eur, o)
	r.login("s")
	r.acct(command.Start, "s", t0, 0, 0)
	held := r.s.bucket("a/cash").H
	r.reach(t0 + r.s.Policy.StaleAfter + 60)
	r.want("held for a lost one", r.s.bucket("a/cash").H, 0)
	r.acct(command.Interim, "s", t0, r.now-t0, 0)
	r.want("held again", r.s.bucket("a/cash").H, held)
}

func TestAStopInQuarantineIsRememberedWithoutItsSessionTime(t *testing.T) {
	r := newRegion(t, 100*eur, perGigabyte())
	p := r.s.Policy
	p.MaxNASSessions = 1
	r.ok(&command.SetPolicy{Policy: p})
	r.acct(command.Start, "1", t0, 0, 0)
	r.tick(600)
	r.want("no room", r.acct(command.Stop, "s", r.now, -1, 1e9).Code, command.Quarantined)
	r.acct(command.Stop, "1", t0, 595, 0)
	r.acct(command.Stop, "s", r.now, -1, 1e9)
	r.want("charged of what is in quarantine", r.sum(journal.KindCharge), 0)
}
