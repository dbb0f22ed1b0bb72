package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// continueCounts lets a version go on with what other offerings have counted in the running periods, so that caps,
// tiers and minimums do not begin again. Their own counts stay, for accounting requests that began before the change.
func (s *State) continueCounts(sub *Subscription, o *version) {
	if s.Level < command.LevelIncluded || o == nil {
		return
	}
	now := s.seconds()
	for _, have := range slices.Clone(sub.seldom().counted) {
		old, i := s.offeringVersion(have.offering, have.version), o.plan.Component(have.component)
		if have.offering == o.ID || old == nil || i < 0 || !o.plan.Same(i, old.plan) {
			continue
		}
		if _, until := o.periodOf(i, now); until != have.until || have.tally.Quantity == 0 {
			continue
		}
		own := sub.countedOf(o, have.component)
		if own != nil && own.until == have.until && own.tally.Quantity >= have.tally.Quantity {
			continue
		}
		s.cutCounted(&have)
		k := -1
		if own != nil {
			s.cutCounted(own)
			k = slices.IndexFunc(sub.rare.counted, func(c counted) bool { return c.offering == o.ID && c.component == have.component })
		}
		next := o.continued(i, old, have)
		next.by, next.draws, next.bears = journal.SessionKey{}, slices.Clone(next.draws), next.bears.Clone()
		next.fired = slices.DeleteFunc(slices.Clone(next.fired), func(name string) bool {
			return !slices.ContainsFunc(o.Thresholds, func(t tariff.Threshold) bool { return t.Name == name && t.Value <= next.tally.Quantity })
		})
		s.keepCount(sub, k, next, now)
	}
}

// continued is another version's count in the terms of this one.
func (v *version) continued(component int, old *version, have counted) counted {
	have.tally = v.follow(component, old, have.tally)
	have.offering, have.version = v.ID, v.Version
	if v.plan.Falls(component) {
		have.draws = charging.Kept(v.plan, component, have.draws)
	}
	if !v.plan.Weighted(component) || have.tally == (rating.Tally{}) { // a fall gives back what this version charges
		have.bears = charging.Ledger{}
	}
	return have
}
