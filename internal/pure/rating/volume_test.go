package rating

import (
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// genVolumeTiers is a component whose price may fall as usage grows.
func genVolumeTiers(t *rapid.T) tariff.Usage {
	r := tariff.Rate{Mode: tariff.Volume, Fee: money.Amount(rapid.Int64Range(0, 1).Draw(t, "fee") * 150_000)}
	end := int64(0)
	for range rapid.IntRange(1, 3).Draw(t, "tiers") {
		end += rapid.Int64Range(1, 2000).Draw(t, "up to")
		r.Tiers = append(r.Tiers, tariff.Tier{UpTo: end, Price: genPrice(t), Flat: money.Amount(rapid.Int64Range(0, 1).Draw(t, "flat") * 10_000)})
	}
	r.Tiers = append(r.Tiers, tariff.Tier{Price: genPrice(t)})
	return tariff.Usage{Name: "usage", Unit: tariff.Events, Free: tariff.Free{Units: rapid.Int64Range(0, 1).Draw(t, "free") * 100}, Rates: []tariff.Rate{r}}
}

// However volume is split into reports, of which none lies over the edge of a window, it
// costs the same. Of each report the slices make up the usage and the charge; the price
// falls by volume tiers alone, and never gives back more than was charged.
func TestVolumeInAnyReports(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		falls := rapid.Bool().Draw(t, "volume tiers")
		o := offering(genUsage(t, tariff.Events))
		if falls {
			o = offering(genVolumeTiers(t))
		}
		o.Windows, o.Zone = windows(), "Europe/Berlin"
		p := compile(t, o, Env{})
		var parts, whole Tally
		rate := func(tally *Tally, u Use) {
			list, next, err := p.Rate(nil, Context{}, *tally, u)
			if err != nil {
				t.Fatal(err)
			}
			var quantity int64
			var amount money.Amount
			for _, x := range list {
				quantity += x.Quantity
				amount += x.Amount
			}
			if quantity != u.Quantity || amount != next.Charged-tally.Charged {
				t.Fatalf("%+v: slices of %d sum to %s, charged %s: %+v", u, quantity, amount, next.Charged-tally.Charged, list)
			}
			if amount < 0 && !falls || next.Charged < 0 {
				t.Fatalf("%+v: %s of %s", u, amount, tally.Charged)
			}
			*tally = next
		}
		hour := int64(1_774_738_800) // of a Sunday: the edges of windows are full hours, or a second later
		for range rapid.IntRange(1, 4).Draw(t, "hours") {
			hour += 3600 * rapid.Int64Range(1, 40).Draw(t, "later")
			from, sum := hour+2, int64(0)
			for _, n := range rapid.SliceOfN(rapid.Int64Range(0, 1500), 1, 5).Draw(t, "reports") {
				to := from + rapid.Int64Range(0, 700).Draw(t, "seconds")
				rate(&parts, Use{Quantity: n, From: from, To: to})
				from, sum = to, sum+n
			}
			rate(&whole, Use{Quantity: sum, From: hour + 2, To: from})
			if parts.Charged != whole.Charged {
				t.Fatalf("%d in parts cost %s, at once %s", parts.Quantity, parts.Charged, whole.Charged)
			}
		}
	})
}
