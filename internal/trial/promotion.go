package trial

import (
	"meridian/internal/pure/charging"
	"meridian/internal/pure/rating"
)

// family looks up the account's other subscriptions of the offering, for promotions.
func (t *Trial) family(c *contracted) {
	c.facts.Others = c.facts.Others[:0]
	for _, x := range t.under {
		if c.account != "" && x != c && x.account == c.account && x.p.v.ID == c.p.v.ID {
			c.facts.Others = append(c.facts.Others, x.state) // whose sums are asked for
		}
	}
}

// paying tells which promotions pay a part of usage of a component, as at the edges:
// see tariff.Offering.Paying. Taken is what they have paid and took was not told yet.
func (t *Trial) paying(e *Event, p *person, s *charging.Session, at int64, taken []charging.Off) (out []charging.Promotion) {
	c := t.under[e.Subscription]
	if c == nil || c.p != p {
		return nil
	}
	u := &p.v.Usage[s.Context.Component]
	list := p.v.contract().Paying(c.state, &c.facts, p.v.Paying(u), u.Name, at, s.Had)
	for _, x := range list {
		y := charging.Promotion{ID: x.ID, Name: x.Name, Percent: x.Percent, Amount: x.Amount}
		if x.Most > 0 {
			y.Limit = &charging.Limit{Left: int64(c.facts.Most(c.state, x.Promotion))}
			for _, off := range taken {
				if off.Promotion == x.ID {
					y.Limit.Left -= int64(off.Amount)
				}
			}
		}
		out = append(out, y)
	}
	s.Hold(list)
	return out
}

// took notes what promotions have paid of usage.
func (t *Trial) took(e *Event, p *person, component int, r *charging.Result) {
	for _, x := range r.Off {
		t.under[e.Subscription].state.Took(p.v.Promotion(x.Promotion), p.v.Usage[component].Name, x.Amount, x.First)
	}
}

// gave gives what promotions have paid of usage as reductions, less than nothing where a price
// has fallen.
func (p *person) gave(r *charging.Result) (off []rating.Reduction) {
	for _, x := range r.Off {
		if x.Amount != 0 {
			x.Name = p.v.Promotion(x.Promotion).Name
			off = append(off, x.Reduction)
		}
	}
	r.Cost -= r.Gave()
	return off
}
