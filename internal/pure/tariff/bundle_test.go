package tariff

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/internal/pure/money"
)

const cent = money.Micro / 100

func bundleOf(percents ...Percent) *Offering {
	o := &Offering{ID: "b", Version: 1, Name: "B", Currency: "EUR", Service: "internet", Services: []string{"tv"}, Overrun: Owed,
		Recurring: EachDays(4990*cent, 30), Profile: Profile{SessionLimit: 1, InterimSeconds: 60}}
	for i, p := range percents {
		o.Recurring[0].Parts = append(o.Recurring[0].Parts, BundlePart{Name: fmt.Sprint("p", i), Service: "tv", Percent: p})
	}
	return o
}

func TestSplit(t *testing.T) {
	o := bundleOf(600_000, 150_000, 250_000)
	for amount, want := range map[money.Amount]string{
		4990 * cent: "[{p0 29.94} {p1 7.49} {p2 12.47}]", -2495 * cent: "[{p0 -14.97} {p1 -3.74} {p2 -6.24}]",
		cent + 7: "[{p0 0.01} {p1 0.00} {p2 0.000007}]", 0: "[{p0 0.00} {p1 0.00} {p2 0.00}]",
	} {
		if got := fmt.Sprint(o.Split("recurring", 0, amount)); got != want {
			t.Errorf("%s is split as %s, want %s", amount, got, want)
		}
	}
	for _, x := range []*Offering{o, nil} {
		if got := x.Split("other", 5, 7); !slices.Equal(got, []Portion{{"other", 7}}) {
			t.Errorf("another component is split as %v", got)
		}
	}
	for _, amount := range []money.Amount{math.MaxInt64, math.MinInt64} {
		if p := o.Split("recurring", amount, amount); p[0].Amount+p[1].Amount+p[2].Amount != amount {
			t.Errorf("%d is split as %v", amount, p)
		}
	}
}

// A charge that two balances pay is divided like one that is paid at once, and no part's refund exceeds its charge.
func TestPortionsAddUpAndNeverShrink(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		percents, left := make([]Percent, 2+dice.IntN(MaxBundleParts-1)), Hundred
		for i := range percents[1:] {
			percents[i+1] = 1 + Percent(dice.Int64N(int64(left)/2))
			left -= percents[i+1]
		}
		percents[0] = left
		o, whole := bundleOf(percents...), money.Amount(1+dice.Int64N(1<<dice.IntN(30)))*cent
		first := money.Amount(dice.Int64N(int64(whole)))
		all, head, tail := o.Split("recurring", 0, whole), o.Split("recurring", 0, first), o.Split("recurring", first, whole-first)
		var sum money.Amount
		for i, p := range all {
			off := p.Amount - money.Amount(percents[i].Of(int64(whole)))
			if sum += p.Amount; p.Amount%cent != 0 || max(off, -off) > 3*cent || tail[i].Amount < 0 || head[i].Amount+tail[i].Amount != p.Amount {
				t.Fatalf("%v: %s is %v, and after %s it is %v and %v", percents, whole, all, first, head, tail)
			}
		}
		if sum != whole {
			t.Fatalf("%v: %s is split as %v", percents, whole, all)
		}
	}
}

func TestWrongBundles(t *testing.T) {
	for want, spoil := range map[string]func(*Offering, []BundlePart){
		"[]":                              func(*Offering, []BundlePart) {},
		"[recurring[0].parts[1].percent]": func(_ *Offering, p []BundlePart) { p[0].Percent++ },
		"[recurring[0].parts[1].name]":    func(_ *Offering, p []BundlePart) { p[1].Name = p[0].Name },
		"[recurring[0].parts[0].name]":    func(_ *Offering, p []BundlePart) { p[0].Name = "recurring" },
		"[recurring[0].parts[0].service]": func(_ *Offering, p []BundlePart) { p[0].Service = "voice" },
		"[recurring[0].parts[0].without]": func(o *Offering, p []BundlePart) { p[0].Without = o.ID },
		"[recurring[0].parts]":            func(o *Offering, p []BundlePart) { p[0].Percent, o.Recurring[0].Parts = Hundred, p[:1] },
		"[recurring[0].parts[0].shares]": func(o *Offering, p []BundlePart) {
			o.Recurring[0].Shares, p[0].Shares = []Share{{"a", 600_000}}, []Share{{"b", 600_000}}
		},
	} {
		o := bundleOf(500_000, 500_000)
		spoil(o, o.Recurring[0].Parts)
		var got []string
		for _, f := range Faults(o.Validate()) {
			got = append(got, f.Path)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%v, want faults at %s", o.Validate(), want)
		}
	}
}
