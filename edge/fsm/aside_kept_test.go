package fsm

import (
	"errors"
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// withRatedPack sells 8 MB, each of which costs 0.10 more when it is used.
func withRatedPack() *tariff.Offering {
	o := withPack(including("packs", "", 0))
	rates := []tariff.Rate{{Price: tariff.Price{Amount: eur / 10, Per: megabyte}}}
	o.Usage = append(o.Usage, tariff.Usage{Name: "pack price", Unit: tariff.Bytes, Rates: rates})
	o.Allowances[0].RatedBy, o.Allowances[0].Filter.Usage = "pack price", []string{o.Usage[0].Name}
	return o
}

// Two sessions use 4 MB and 6 MB under a plan that sells no pack, and at which a megabyte costs 1.00.
func TestAKeptPackKeepsItsPrices(t *testing.T) {
	flat := func(packs *tariff.Offering) { // 0.50 once, and 0.10 for each megabyte
		price := packs.Usage[2].Rates[0].Price
		tiers := []tariff.Tier{{UpTo: 100 * megabyte, Price: price, Flat: eur / 2}, {Price: price}}
		packs.Usage[2].Rates = []tariff.Rate{{Mode: tariff.Graduated, Tiers: tiers}}
	}
	for _, c := range []struct {
		name  string
		terms func(packs, next *tariff.Offering)
		want  money.Amount
	}{
		{"by session", func(_, _ *tariff.Offering) {}, 800_000 + 2*eur},
		{"a flat part for each session", func(packs, _ *tariff.Offering) { flat(packs) }, eur + 800_000 + 2*eur},
		{"a flat part for each period", func(packs, next *tariff.Offering) {
			flat(packs)
			packs.Usage[0].Counted, next.Usage[0].Counted = tariff.ByPeriod, tariff.ByPeriod
		}, eur/2 + 800_000 + 2*eur},
		{"another price of the same name", func(packs, next *tariff.Offering) {
			rates := []tariff.Rate{{Price: tariff.Price{Amount: eur / 2, Per: megabyte}}}
			next.Usage = append(next.Usage, tariff.Usage{Name: "pack price", Unit: tariff.Bytes, Rates: rates})
			next.Allowances = []tariff.Allowance{{
				Name: "own", Unit: tariff.Bytes, Amount: megabyte, Priority: -1, RatedBy: "pack price", Filter: packs.Allowances[0].Filter,
			}}
		}, eur/2 + 800_000 + eur},
		{"a promotion of the new plan", func(_, next *tariff.Offering) {
			next.Promotions = []tariff.Promotion{{
				ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Applies: []string{next.Usage[0].Name},
				Most: 100 * eur,
			}}
		}, 800_000 + eur},
		{"a pack of money", func(packs, _ *tariff.Offering) {
			packs.Allowances[0].Unit, packs.Allowances[0].Amount = tariff.Money, 800_000
		}, 800_000 + 2*eur}, // the pack's own 0.80, for 8 MB
		{"usage is free", func(_, next *tariff.Offering) { next.Usage[0].Rates[0].Price.Amount = 0 }, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			packs, next := withRatedPack(), including("next", "", 0)
			c.terms(packs, next)
			if err := errors.Join(packs.Publishable(), next.Publishable()); err != nil {
				t.Fatal(err)
			}
			r := newRegion(t, 100*eur, packs, next)
			r.sell("p", "pack", 1, "")
			r.switchTo("next")
			r.session(4 * megabyte)
			r.session(6 * megabyte)
			r.want("charged", r.paidForUsage(), c.want)
		})
	}
}

func TestAKeptPackKeepsItsPricesUnderALaterVersion(t *testing.T) {
	next := including("packs", "", 0)
	next.Version, next.ValidFrom = 2, t0+3600
	r := newRegion(t, 100*eur, withRatedPack(), next)
	r.sell("p", "pack", 1, "")
	r.passTo(t0 + 7200)
	r.session(10 * megabyte)
	r.want("charged", r.paidForUsage(), 800_000+2*eur)
}
