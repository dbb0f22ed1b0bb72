package tariff

import (
	"cmp"
	"slices"
)

// A promotion on usage that takes an amount off, or that has a limit, is no list of prices:
// what it takes hangs on what the session has cost in all, and on what is left of it. It pays a
// part of what usage costs, as a balance does: see internal/pure/charging. Where one of a component's
// promotions does, all of them do, so that each takes its part of what the ones before left.

// pays tells whether a promotion cannot be told by prices.
func (p *Promotion) pays() bool {
	return p.Amount > 0 || p.Budget > 0 || p.Count > 0 || p.PerPerson > 0 || p.Most > 0
}

// Once tells whether a promotion gives something once for a session or sale, or counts them.
func (p *Promotion) Once() bool { return p.Amount > 0 || p.Count > 0 || p.PerPerson > 0 }

// paid tells whether what promotions take off a component is paid by them, and is no list of
// prices: also where its price may fall, and where hours meet other promotions, or windows.
func (o *Offering) paid(u *Usage) bool {
	n, hours, pays := 0, false, false
	for i := range o.Promotions {
		if p := &o.Promotions[i]; p.touches(u.Name) {
			n, hours, pays = n+1, hours || p.Kind == HappyHours, pays || p.pays()
		}
	}
	return pays || n > 0 && u.volume() || hours && (n > 1 || slices.ContainsFunc(u.Rates, func(r Rate) bool { return r.Window != "" }))
}

// Hours are the windows at whose edges other promotions may pay for a component's usage.
func (o *Offering) Hours(u *Usage) (windows []string) {
	for _, x := range o.Paying(u) {
		if x.Kind == HappyHours && !slices.Contains(windows, x.Window) {
			windows = append(windows, x.Window)
		}
	}
	return windows
}

// touching lists the promotions that take something off a component's usage, in the order in
// which they apply, a loyalty promotion's tiers rising.
func (o *Offering) touching(u *Usage) (out []Less) {
	for i := range o.Promotions {
		p := &o.Promotions[i]
		if !p.touches(u.Name) {
			continue
		}
		switch p.Kind {
		case Trial:
			out = append(out, Less{p, Hundred, 0})
		case Loyalty:
			for _, t := range p.Tenure {
				out = append(out, Less{p, t.Percent, t.Months})
			}
		default:
			out = append(out, Less{p, p.Percent, 0})
		}
	}
	slices.SortStableFunc(out, func(a, b Less) int { return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.ID, b.ID)) })
	return out
}

// Paying lists the promotions that may pay a part of a component's usage, as Lessens does
// those that are prices. None where all are.
func (o *Offering) Paying(u *Usage) []Less {
	if len(o.Promotions) == 0 || len(o.Lessens(u)) > 0 {
		return nil
	}
	return o.touching(u)
}

// livePaying reports what the edges do not execute of a promotion that pays a part of a
// component's usage.
func (p *Promotion) livePaying(c check, o *Offering, u *Usage) {
	for i := range o.Promotions {
		x := &o.Promotions[i]
		if x == p || !x.touches(u.Name) || p.Group == "" || x.Group != p.Group {
			continue
		}
		c.need(p.Amount == 0 || x.Amount > 0 && p.Percent+x.Percent == 0, "group", p.Group, "the best promotion of this group could change during a session: use only percentages or only amounts in one group")
	}
}
