package tariff

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

// promoted is data and calls to two zones, of which promotions take something off.
func promoted(list ...Promotion) *Offering {
	o := sample()
	o.Recurring = []Recurring{{Name: "fee", Price: 1, Every: Period{Month, 1}}}
	o.Windows = []Window{{Name: "night", From: 22 * 3600, To: 6 * 3600}}
	o.Usage = []Usage{{Name: "calls", Unit: Seconds, Destinations: []Destination{{Zone: "home", Prefixes: []string{"0"}}}, Rates: []Rate{
		{Price: Price{100_000, 60}, Fee: 99},
		{Zone: "home", Mode: Graduated, Tiers: []Tier{{UpTo: 600, Price: Price{60_000, 60}}, {Flat: 7, Price: Price{0, 60}}}}}}}
	o.Service = "voice"
	for i := range list {
		list[i].Name = "P"
	}
	o.Promotions = list
	return o
}

// By hand: 0.10 a minute less 12.5 % is 0.0875, 87500/60 micro-units a second;
// of a fee of 99 micro-units 86.625, of a flat part of 7 6.125, both rounded down.
func TestPromotedRates(t *testing.T) {
	for _, c := range []struct {
		p    Promotion
		want string
	}{
		{Promotion{ID: "x", Kind: Discount, Percent: 125_000}, "%x fee 86 87500/60; home%x 52500/60 6+0/60"},
		{Promotion{ID: "x", Kind: Trial, Periods: 1}, "%x fee 0 0/60; home%x 0/60 0+0/60"},
		{Promotion{ID: "x", Kind: HappyHours, Window: "night", Percent: 500_000}, "%x fee 99 100000/60; %x/night fee 49 50000/60; home%x 60000/60 7+0/60; home%x/night 30000/60 3+0/60"},
		{Promotion{ID: "x", Kind: Loyalty, Tenure: []TenureTier{{12, 100_000}, {24, 500_000}}}, "%x:12 fee 89 90000/60; home%x:12 54000/60 6+0/60; %x:24 fee 49 50000/60; home%x:24 30000/60 3+0/60"},
		{Promotion{ID: "x", Kind: Discount, Percent: 500_000, Applies: []string{"fee"}}, ""},
		{Promotion{ID: "x", Kind: TopUpBonus, Bonus: []BonusTier{{1, 1, 0}}}, ""},
	} {
		o := promoted(c.p)
		if err := o.Publishable(); err != nil {
			t.Errorf("%s: %v", c.p.Kind, err)
			continue
		}
		rates, err := o.PromotedRates(&o.Usage[0])
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range rates {
			s := r.Zone
			if r.Window != "" {
				s += "/" + r.Window
			}
			if r.Fee > 0 || r.Mode != Graduated {
				s += fmt.Sprintf(" fee %d", r.Fee)
			}
			for i, x := range append(r.Tiers, Tier{Price: r.Price}) {
				switch {
				case i == len(r.Tiers) && i > 0:
				case x.UpTo == 0 && i > 0:
					s += fmt.Sprintf(" %d+%d/%d", x.Flat, x.Price.Amount, x.Price.Per)
				default:
					s += fmt.Sprintf(" %d/%d", x.Price.Amount, x.Price.Per)
				}
			}
			got = append(got, s)
		}
		if all := strings.Join(got, "; "); all != c.want {
			t.Errorf("%s: %s\nwant %s", c.p.Kind, all, c.want)
		}
	}
}

// What cannot be told by prices is refused with a remedy, and makes none.
func TestPromotionsThatAreNoPricesOfUsage(t *testing.T) {
	half := func(change func(p *Promotion)) Promotion {
		p := Promotion{ID: "x", Kind: Discount, Percent: 500_000}
		change(&p)
		return p
	}
	for path, o := range map[string]*Offering{
		"promotions[0].id": promoted(half(func(p *Promotion) { p.ID = "a b" })),
		"usage[0].name":    promoted(discounts("abcdef")...),
	} {
		named := false
		for _, f := range Faults(o.Publishable()) {
			named = named || f.Path == path && f.Remedy != ""
		}
		if more := o.Promotes(&o.Usage[0]); !named || len(more) > 0 {
			t.Errorf("%s is not refused (%v), or has prices: %v", path, o.Publishable(), more)
		}
	}
}

// discounts are promotions of half the price each, one for each letter.
func discounts(ids string) (out []Promotion) {
	for _, id := range ids {
		out = append(out, Promotion{ID: string(id), Kind: Discount, Percent: 500_000})
	}
	return out
}

// Of those that apply each takes its part of what the ones before left, of a group the best
// takes it, and an exclusive one alone: and all that may come of it has prices. By hand:
// 0.10 a minute less 10 % and 20 % is 0.072, and 0.045 where half of it is taken off first.
func TestPromotionsTogether(t *testing.T) {
	list := discounts("abcde")
	list[0].Percent, list[1].Percent, list[2].Percent = 100_000, 200_000, 300_000
	list[1].Group, list[2].Group = "g", "g"
	list[3].Exclusive, list[3].Order = true, 9
	list[4] = Promotion{ID: "e", Kind: Loyalty, Order: -1, Tenure: []TenureTier{{1, 100_000}, {12, 500_000}}}
	o := promoted(list...)
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	u := &o.Usage[0]
	rates, err := o.PromotedRates(u)
	if err != nil {
		t.Fatal(err)
	}
	prices := map[string]Price{}
	for _, r := range rates {
		if _, twice := prices[r.Zone]; twice {
			t.Errorf("zone %s has two prices", r.Zone)
		}
		prices[r.Zone] = r.Price
	}
	for zone, amount := range map[string]money.Amount{"%a": 90_000, "%a%b": 72_000, "%a%c": 63_000, "%d": 50_000, "%e:12%a": 45_000, "%e:1%a%b": 64_800} {
		if got := prices[zone]; got != (Price{amount, 60}) {
			t.Errorf("%s costs %+v, want %d/60", zone, got, amount)
		}
	}
	all := o.Lessens(u)
	for set := 1; set < 1<<len(all); set++ {
		var apply []Less
		for i, x := range all {
			if set&(1<<i) != 0 && (len(apply) == 0 || apply[len(apply)-1].Promotion != x.Promotion) {
				apply = append(apply, x)
			}
		}
		got := Stack(apply)
		if _, priced := prices[got.Zone("")]; !priced || len(got) == 0 {
			t.Errorf("%v make %s, which has no price", apply, got.Zone(""))
		}
		for i, x := range got {
			if !got[:i].takes(x.Promotion) {
				t.Errorf("%s holds beside %s", x.ID, got[:i].Zone(""))
			}
		}
	}
}
