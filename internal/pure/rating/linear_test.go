package rating

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/tariff"
)

func TestALinearPriceIsWhatRateCharges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate := tariff.Rate{Price: genPrice(t), Next: rapid.SampledFrom([]int64{0, 1, 60, 1 << 20}).Draw(t, "step")}
		unit := rapid.SampledFrom([]tariff.Unit{tariff.Bytes, tariff.Seconds}).Draw(t, "unit")
		if unit == tariff.Bytes {
			rate.Price.Per *= 1000
		}
		p := compile(t, offering(tariff.Usage{Name: "usage", Unit: unit, Rates: []tariff.Rate{rate}}), Env{})
		l, quantity := p.Linear(0), rapid.Int64Range(-1, math.MaxInt64).Draw(t, "quantity")
		got, ok := l.Cost(quantity)
		list, tally, err := p.Rate(nil, Context{}, Tally{}, Use{Quantity: quantity})
		switch {
		case !ok && err == nil && tally.Charged < math.MaxInt64/4:
			t.Fatalf("no price, Rate has %d", tally.Charged)
		case ok && (err != nil || got != tally.Charged || quantity > 0 && (len(list) != 1 || list[0].Rule != l.Rule)):
			t.Fatalf("%d by %s; Rate has %+v, %v", got, l.Rule, list, err)
		}
	})
}

func TestWhatElseAPriceHasIsNotLinear(t *testing.T) {
	for name, change := range map[string]func(*tariff.Usage){
		"fee": fee(1), "first step": first(30), "free units": free(1), "minimum": least(1), "maximum": most(1), "maximum cost": cost(1), "by period": period,
		"tiers":        tiers(tariff.Graduated, tier(10, 2, 0), tier(0, 1, 0)),
		"a flat part":  tiers(tariff.Graduated, tier(0, 1, 5)),
		"volume tiers": tiers(tariff.Volume, tier(0, 1, 0)),
		"a window":     func(u *tariff.Usage) { u.Rates = append(u.Rates, tariff.Rate{Window: "day", Price: u.Rates[0].Price}) },
	} {
		o := offering(per(2, change))
		o.Windows, o.Zone = windows()[:1], "Europe/Berlin"
		if l := compile(t, o, Env{}).Linear(0); l != nil {
			t.Errorf("with %s: %+v", name, l)
		}
	}
}
