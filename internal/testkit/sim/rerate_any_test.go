package sim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/central/core/rerating"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Any version is corrected by any other, whatever the wrong one had to know of usage to price it.
func TestRerateByAnyVersion(t *testing.T) {
	t.Parallel()
	for _, seed := range someSeeds(2, 13, 27, 83, 114, 145, 210, 217, 231, 365, 569, 727, 1315, 1765) {
		rng := rand.New(rand.NewPCG(seed, 19))
		wrong, right := anyPair(rng)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			d := days{seed: seed, cutOff: rng.IntN(3) == 0, twice: rng.IntN(3) == 0}
			if d.comeToTheSame(t, int(seed), wrong, right); t.Failed() {
				t.Logf("wrong %s\nright %s", prices(&wrong), prices(&right))
			}
		})
	}
}

// Where the ledger does not tell all, an account comes to what the right version would have charged, or
// the run says that it has left or estimated something of it.
func TestRerateIsExactOrSaysSo(t *testing.T) {
	t.Parallel()
	for _, seed := range someSeeds(3, 33, 147) {
		rng := rand.New(rand.NewPCG(seed, 23))
		wrong, right := anyPair(rng)
		d := [...]days{{twice: true, poor: true}, {twice: true, silent: true}, {level: command.LevelTimelines - 1}}[seed%3]
		d.seed, d.cutOff = seed, rng.IntN(3) == 0
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := livedThrough(t, d, wrong, right)
			for i, want := range strings.Fields(livedThrough(t, d, right, right).purse(t)) {
				account := fmt.Sprint("w", i)
				run := w.rerate(t, rerating.Request{Version: 1, Corrected: 2, Account: account})
				got := strings.Fields(w.purse(t))[i]
				if got != want && len(run.Skipped)+len(run.Estimated) == 0 {
					t.Errorf("%+v: %s has %s, with the right version from the start %s\nwrong %s\nright %s", d, account, got, want, prices(&wrong), prices(&right))
				}
			}
			w.holds(t)
		})
	}
}

func anyPair(rng *rand.Rand) (wrong, right tariff.Offering) {
	wrong, right = anyVersion(rng), anyVersion(rng)
	for wrong.Reservation.Quota+right.Reservation.Quota < perGB/10 { // overrun of time alone has a bound, and this NAS cuts nobody off
		right = anyVersion(rng)
	}
	return wrong, right
}

// someSeeds are those that once failed and so many more, or what the flags say.
func someSeeds(usually uint64, failed ...uint64) []uint64 {
	if *seed != 0 {
		return []uint64{*seed}
	}
	for n := range max(*seeds, usually) {
		failed = append(failed, *after+1+n)
	}
	return failed
}

func prices(o *tariff.Offering) string {
	return fmt.Sprintf("%+v %+v %+v", o.Usage, o.Allowances, o.Promotions)
}

// anyVersion prices octets, seconds, both or nothing, by time of day and destination or not, with or without promotions.
func anyVersion(rng *rand.Rand) tariff.Offering {
	maybe := func(n int) bool { return rng.IntN(n) == 0 }
	for {
		o := anyPrices(rng)
		if maybe(4) {
			o = with(o, func(u *tariff.Usage) { u.Rates[0].Next = 1 + rng.Int64N(perGB/50) })
		}
		if maybe(3) {
			o = windows(o)
			o = with(o, cheapAt(o.Windows[rng.IntN(2)].Name, money.Amount(rng.Int64N(2)*rng.Int64N(500_000))))
		}
		if maybe(5) {
			o = with(o, abroad(money.Amount(rng.Int64N(3_000_000))))
		}
		if maybe(5) {
			o.Usage = append(o.Usage, tariff.Usage{Name: "time", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Amount: money.Amount(rng.Int64N(3000)), Per: 60}}}})
		}
		if maybe(5) {
			o.Usage, o.Reservation.Quota = o.Usage[1:], 3600
		}
		for i := 0; maybe(3); i++ {
			o.Promotions = append(o.Promotions, anyPromotion(rng, i))
		}
		if o.Version = 1; errors.Join(o.Validate(), o.Publishable()) == nil {
			return o
		}
	}
}

// cheapAt is another price in a window.
func cheapAt(window string, price money.Amount) func(*tariff.Usage) {
	return func(u *tariff.Usage) {
		u.Rates = append(u.Rates, tariff.Rate{Window: window, Price: tariff.Price{Amount: price, Per: perGB}})
	}
}

// abroad is another price for some numbers.
func abroad(price money.Amount) func(*tariff.Usage) {
	return func(u *tariff.Usage) {
		u.Destinations = []tariff.Destination{{Zone: "abroad", Prefixes: []string{"+43"}}}
		u.Rates = append(u.Rates, tariff.Rate{Zone: "abroad", Price: tariff.Price{Amount: price, Per: perGB}})
	}
}
