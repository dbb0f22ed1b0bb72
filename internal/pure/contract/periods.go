package contract

import (
	"slices"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// period is a promotion for a number of periods that a charge counts towards.
type period struct {
	promotion string
	ends      int64 // see Use.Ends
}

// ends returns the end of a promotion's last period for a fee. The first fee that the promotion is there for fixes it.
// calendar is false where the promotion's periods are not counted by the calendar.
func (p *Plan) ends(s *State, x *tariff.Promotion, c *Charge) (ends int64, calendar bool) {
	if p.Before.PromotionsByCharges || x.Periods == 0 || c.Kind != Fee {
		return 0, false
	}
	left := int64(x.Periods)
	if s.extra(x, c) {
		left++
	}
	if i := s.useIndex(x.ID, c.Component); i >= 0 {
		if s.Uses[i].Ends != 0 {
			return s.Uses[i].Ends, true
		}
		left -= s.Uses[i].Periods
	}
	if left <= 0 {
		return 0, true
	}
	r := p.recurring(c.Component)
	k := p.clock(r, s.part(r.Name).Anchor)
	day := k.day(c.From)
	if r.InShares() { // its periods are months
		r, k.start = r.Listed(), day
	}
	for range left {
		_, day = rating.Billing(r, k.start, day)
	}
	return k.instant(day), true
}

// extra reports whether a charge is a first part-period, which the promotion reduces without counting it.
func (s *State) extra(x *tariff.Promotion, c *Charge) bool {
	return x.PartPeriod == tariff.PartExtra && c.midPeriod && s.useIndex(x.ID, c.Component) < 0
}

func (s *State) useIndex(promotion, component string) int {
	return slices.IndexFunc(s.Uses, func(u Use) bool { return u.Promotion == promotion && u.Component == component })
}

// inheritPeriods lets the promotions of one fee end for another fee at the same time.
func (s *State) inheritPeriods(from, to string) {
	for _, u := range slices.Clone(s.Uses) {
		if u.Component != from || u.Periods == 0 {
			continue
		}
		next := s.useOf(u.Promotion, to)
		next.Periods, next.Ends = max(next.Periods, u.Periods), max(next.Ends, u.Ends)
	}
}

// continuePeriods keeps a change of plan from starting a promotion again for a fee with another name.
func (p *Plan) continuePeriods(s *State, fee string) {
	earlier := slices.Clone(s.Uses)
	for _, u := range earlier {
		had := slices.ContainsFunc(earlier, func(v Use) bool { return v.Promotion == u.Promotion && v.Component == fee })
		if had || u.Ends == 0 || p.Promotion(u.Promotion) == nil {
			continue
		}
		next := s.useOf(u.Promotion, fee)
		next.Periods, next.Ends = max(next.Periods, u.Periods), max(next.Ends, u.Ends)
	}
}
