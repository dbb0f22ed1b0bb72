package tariff

import "testing"

// A promotion on usage with an amount or a limit pays a part of it, and so do those beside it.
// What the edges cannot do right is refused with a remedy.
func TestPromotionsThatPayAPartOfUsage(t *testing.T) {
	plain := Promotion{ID: "y", Kind: Discount, Percent: 100_000}
	p := func(change func(p *Promotion)) Promotion {
		x := Promotion{ID: "x", Kind: Discount, Percent: 500_000}
		change(&x)
		return x
	}
	for _, c := range []struct {
		name    string
		list    []Promotion
		change  func(u *Usage, o *Offering)
		pays    int
		refused string
	}{
		{"a percentage", []Promotion{plain}, nil, 0, ""},
		{"an amount", []Promotion{p(func(p *Promotion) { p.Amount = 1 })}, nil, 1, ""},
		{"a budget, and another beside it", []Promotion{p(func(p *Promotion) { p.Budget = 9 }), plain}, nil, 2, ""},
		{"times", []Promotion{p(func(p *Promotion) { p.Count, p.PerPerson = 9, 2 })}, nil, 1, ""},
		{"a budget for each", []Promotion{p(func(p *Promotion) { p.Most = 9 })}, nil, 1, ""},
		{"of a fee", []Promotion{p(func(p *Promotion) { p.Amount, p.Applies = 1, []string{"fee"} }), plain}, nil, 0, ""},
		{"hours", []Promotion{p(func(p *Promotion) { p.Budget, p.Kind, p.Window = 9, HappyHours, "night" })}, nil, 1, ""},
		{"hours, and another beside them", []Promotion{p(func(p *Promotion) { p.Kind, p.Window = HappyHours, "night" }), plain}, nil, 2, ""},
		{"hours of rates with windows", []Promotion{p(func(p *Promotion) { p.Kind, p.Window = HappyHours, "night" })}, func(u *Usage, _ *Offering) { u.Rates = append(u.Rates, Rate{Window: "night", Price: Price{1, 60}}) }, 1, ""},
		{"a percentage of volume tiers", []Promotion{plain}, func(u *Usage, _ *Offering) {
			u.Destinations, u.Rates = nil, []Rate{{Mode: Volume, Tiers: []Tier{{UpTo: 9, Price: Price{2, 1}}, {Price: Price{1, 1}}}}}
		}, 1, ""},
		{"a group of amounts and percentages", []Promotion{p(func(p *Promotion) { p.Percent, p.Amount, p.Group = 0, 9, "g" }), p(func(p *Promotion) { p.ID, p.Group = "y", "g" })}, nil, 2, "promotions[0].group"},
		{"a group of amounts", []Promotion{p(func(p *Promotion) { p.Percent, p.Amount, p.Group = 0, 9, "g" }), p(func(p *Promotion) { p.ID, p.Percent, p.Amount, p.Group = "y", 0, 8, "g" })}, nil, 2, ""},
		{"by period, in sessions beside each other", []Promotion{p(func(p *Promotion) { p.PerPerson = 9 })}, func(u *Usage, o *Offering) { u.Counted, o.Profile.SessionLimit = ByPeriod, 2 }, 1, ""},
		{"by period, one after the other", []Promotion{p(func(p *Promotion) { p.PerPerson = 9 })}, func(u *Usage, o *Offering) { u.Counted = ByPeriod }, 1, ""},
		{"a price that falls", []Promotion{p(func(p *Promotion) { p.Budget = 9 })}, func(u *Usage, _ *Offering) { u.Rates = []Rate{{Mode: Volume, Tiers: []Tier{{UpTo: 9}, {}}}} }, 1, "promotions[0].applies"},
		{"a bonus", []Promotion{{ID: "x", Kind: TopUpBonus, Bonus: []BonusTier{{1, 1, 0}}, Most: 9}}, nil, 0, "promotions[0].budget_per_person"},
	} {
		o := promoted(c.list...)
		o.Profile.SessionLimit = 1
		if c.change != nil {
			c.change(&o.Usage[0], o)
		}
		if got := o.Paying(&o.Usage[0]); len(got) != c.pays {
			t.Errorf("%s: %d promotions pay a part, want %d", c.name, len(got), c.pays)
		}
		if c.pays > 0 && len(o.Promotes(&o.Usage[0])) > 0 {
			t.Errorf("%s: there are prices for it too", c.name)
		}
		named := c.refused == ""
		faults := append(Faults(o.Validate()), Faults(o.Publishable())...)
		for _, f := range faults {
			named = named || f.Path == c.refused && f.Remedy != ""
		}
		if !named || c.refused == "" && len(faults) > 0 {
			t.Errorf("%s: refused for %v, want %q", c.name, faults, c.refused)
		}
	}
}
