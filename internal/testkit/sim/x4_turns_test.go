package sim

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// X4 where payers take turns within reports: most people run out of money, and allowances come and go
// with windows of some minutes.
func TestX4WherePayersTakeTurns(t *testing.T) {
	t.Parallel()
	var covered, overrun bool
	for _, seed := range someSeeds(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			e := seededX4Edge(t, seed, 21, 42, 7, func(i int, rng *rand.Rand, o *tariff.Offering) {
				if x4Rich(rng, o); i%3 == 0 {
					x4Priced(rng, o)
				}
				o.Windows[0].From = 8*3600 + rng.IntN(7200) // the run begins at 08:00
				o.Windows[0].To = o.Windows[0].From + 1 + rng.IntN(1800)
				for k := range o.Allowances {
					o.Allowances[k].Filter.Windows = [][]string{nil, {"night"}}[rng.IntN(2)]
				}
			})
			centre := newX4Centre(t, e.bodies)
			for range 150 {
				e.round()
			}
			e.do(&command.CutAll{Limit: 1 << 20})
			centre.read(t, e.state)
			covered, overrun = covered || centre.covered > 0, overrun || centre.overrun > 0
		})
	}
	if !covered || !overrun {
		t.Error("allowances were to pay, and money was to end")
	}
}
