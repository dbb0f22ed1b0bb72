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

// Nodes of versions that lack the short way apply the same log. Amounts and times are small here, so
// that buckets run out, and end, at the very count.
//
//meridian:deep
func TestTheShortWayComesToTheSame(t *testing.T) {
	eachSeed(t, 300, func(t *testing.T, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 0))
		timed := rng.IntN(2) == 0
		offering := func(version uint32) *tariff.Offering {
			o, unit := perMinute(), tariff.Bytes
			if timed {
				unit = tariff.Seconds
			}
			o.Version, o.Usage, o.Reservation.Quota = version, tariff.PerUnit(unit, money.Amount(rng.IntN(4)), 1+rng.Int64N(3)), 10
			o.Usage[0].Rates[0].First, o.Usage[0].Rates[0].Next = 0, 1+2*rng.Int64N(3)
			return o
		}
		r := newRegion(t, money.Amount(rng.IntN(60)), offering(1))
		r.s.Level = command.FirstLevel + seed%(command.Level-command.FirstLevel+1)
		for i, unit := range [...]journal.Unit{"EUR", "USD", "EUR"} {
			l := &feed.Lease{Bucket: fmt.Sprint("a/", i), Account: "a", Unit: unit, Priority: -1 - rng.IntN(3), Epoch: 1, Granted: rng.Int64N(30), Allowance: rng.Int64N(5)}
			if rng.IntN(2) == 0 {
				l.ExpiresAt = t0 + rng.Int64N(60)
			}
			r.feed(feed.KindLease, l.Bucket, l)
		}
		r.login("s")
		c := command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: command.Interim, Giga: true}
		for step := range 30 {
			switch {
			case step == 20 && seed%3 == 0:
				r.feed(feed.KindOffering, "minutes@2", offering(2))
			case step == 10 && seed%5 == 0:
				r.ok(&command.SetMode{Mode: command.Isolated})
			}
			long, err := Load(r.s.Dump())
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range long.offerings["minutes"] {
				if v.linear == nil {
					t.Fatal("the price is not linear")
				}
				v.linear = nil
			}
			c.Seconds, c.Out = c.Seconds+rng.Int64N(5), c.Out+rng.Uint64N(6)
			c.Event = t0 + c.Seconds + rng.Int64N(3) - 1
			got, want := r.apply(&c), long.Apply(&c)
			if long.TakeEntries(); got != want || r.s.Hash() != long.Hash() {
				t.Fatalf("step %d, %+v: %+v, by the long way %+v, or another state", step, c, got, want)
			}
			r.tick(rng.Int64N(3))
		}
	})
}
