package contract

import (
	"cmp"
	"slices"

	"meridian/internal/pure/tariff"
)

// firstFees returns the start of the first fee that each promotion has reduced.
func firstFees(discounts []Discounted) map[string]int64 {
	first := map[string]int64{}
	for _, d := range discounts {
		if at := first[d.Promotion]; d.First != 0 && (at == 0 || d.First < at) {
			first[d.Promotion] = d.First
		}
	}
	return first
}

// recall notes what promotions have given. Their periods are counted from the first fee that they reduced, whatever
// that fee was called.
func (p *Plan) recall(s *State, discounts []Discounted) {
	first := firstFees(discounts)
	for i := range p.Promotions {
		x := &p.Promotions[i]
		for _, l := range p.terms(s) {
			if l.former != nil || first[x.ID] == 0 {
				continue
			}
			then := Part{Component: l.Component, Anchor: p.anchorAt(l, first[x.ID]), Next: first[x.ID]}
			w := p.span(l.fee, &then)
			c := Charge{Kind: Fee, Component: l.Component, From: first[x.ID], midPeriod: w.from != w.begin}
			if ends, calendar := p.ends(&State{Parts: []Part{then}, Uses: s.Uses}, x, &c); calendar {
				u := s.useOf(x.ID, l.Component)
				u.Periods, u.Ends = 1, ends
			}
		}
	}
	for _, d := range discounts {
		if x := p.Promotion(d.Promotion); x != nil {
			u := s.useOf(d.Promotion, d.Component)
			if u.Times = d.Times; x.Most > 0 {
				u.Given = d.Given
			}
			if d.First == 0 && x.Periods > 0 && !p.Before.ForgetsPromotions { // each one-time charge counts as a period
				u.Periods = d.Times
			}
		}
	}
}

// anchorAt returns the anchor that a fee had when one of its periods began. A late renewal has moved the anchor of a
// fee without proration since, unless that start still lies on an anniversary.
func (p *Plan) anchorAt(l term, start int64) int64 {
	if p.Before.PromotionsByLastAnchor || l.fee.Anchor == tariff.Calendar || prorates(l.fee) {
		return l.Anchor
	}
	w := p.span(l.fee, &Part{Anchor: l.Anchor, Next: start})
	if p.clock(l.fee, l.Anchor).instant(w.begin) == start {
		return l.Anchor
	}
	return start
}

// recallEarlierPlans is recall for the promotions that began on a plan which the service has left. That plan's periods
// decide when they end, and a return to it does not start them again.
func (p *Plan) recallEarlierPlans(s *State, from *Recovery) {
	first := firstFees(from.History.Discounts)
	for _, d := range from.History.Discounts {
		o := from.planOfPromotion(d.Promotion, first[d.Promotion])
		if o == nil || o.ID == p.ID {
			continue
		}
		var then State
		for i := range o.Recurring {
			then.Parts = append(then.Parts, Part{Component: o.Recurring[i].Name, Anchor: first[d.Promotion]})
		}
		(&Plan{Offering: o, Rating: p.Rating}).recall(&then, from.History.Discounts)
		for _, u := range then.Uses {
			if u.Promotion == d.Promotion {
				*s.useOf(u.Promotion, u.Component) = u
			}
		}
	}
	for i := range p.Recurring {
		p.continuePeriods(s, p.Recurring[i].Name)
	}
}

// planOfPromotion returns the plan with a promotion whose fees were the first to end after an instant, or nil.
func (from *Recovery) planOfPromotion(promotion string, at int64) *tariff.Offering {
	end := func(x PaidPeriod) int64 { return cmp.Or(x.Cut, x.Until) }
	byEnd := func(a, b PaidPeriod) int { return cmp.Compare(end(a), end(b)) }
	for _, x := range slices.SortedStableFunc(slices.Values(from.History.Periods), byEnd) {
		if o := from.Find(x.Offering, x.Version); o != nil && end(x) >= at && o.Promotion(promotion) != nil {
			return o
		}
	}
	return nil
}
