package fsm

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// OfferingVersion is a version of an offering that is known here, nil = it is not. It
// must not be changed.
func (s *State) OfferingVersion(id string, version uint32) *tariff.Offering {
	if v := s.offeringVersion(id, version); v != nil {
		return v.Offering
	}
	return nil
}

// OfferingsOf are the versions of the offerings that a subscription has and had before,
// those that were valid at t (Unix seconds), the likeliest first. They must not be
// changed.
func (s *State) OfferingsOf(subscription string, t int64) (out []*tariff.Offering) {
	sub := s.subscriptions.get(subscription)
	if sub == nil {
		return nil
	}
	had := []string{sub.Offering}
	for _, x := range slices.Backward(sub.seldom().former) {
		if !slices.Contains(had, x.offering) {
			had = append(had, x.offering)
		}
	}
	for _, id := range had {
		for _, v := range slices.Backward(s.offerings[id]) {
			if v.ValidFrom <= t {
				out = append(out, v.Offering)
			}
		}
	}
	return out
}

// BalanceNames are the names of the allowances that a subscription draws on, by bucket.
func (s *State) BalanceNames(subscription string) map[string]string {
	out := map[string]string{}
	if sub := s.subscriptions.get(subscription); sub != nil {
		for _, b := range s.own[sub.ID] {
			out[b.ID] = b.Made.Allowance
		}
		for _, b := range s.bucketsOf(sub.Account) {
			if b.Made != nil {
				out[b.ID] = b.Made.Allowance
			}
		}
	}
	return out
}
