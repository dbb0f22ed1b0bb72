package timeline

import (
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
)

// AccountAt returns the services that the account will have at an instant, with their plans.
func (s *Schedule) AccountAt(at int64) (services []addon.Service) {
	for from, then := range s.account.with(s).moments() {
		if from > max(at, s.now+1) { // an order that is due is expected in the next second
			break
		}
		services = then
	}
	return services
}

// Unmoved returns the schedule as if the operator had scheduled no plan change for any service of the account.
func (s *Schedule) Unmoved() (out *Schedule) {
	account := newGroup(make([]*Schedule, len(s.account.members)), s.now)
	for i, other := range s.account.members {
		x := *other
		x.orders = slices.DeleteFunc(slices.Clone(x.orders), func(o Order) bool { return o.Imposed })
		x.account, account.members[i] = account, &x
		if x.ID == s.ID {
			out = &x
		}
	}
	return out
}

// Leaves reports whether the service is scheduled to end, by its own order or with a plan that it requires.
func (s *Schedule) Leaves() bool {
	tenures := s.Tenures()
	return tenures[len(tenures)-1].Until != 0
}

// waitsForFee reports whether an add-on is suspended only because its plan's fee is unpaid.
func (s *Schedule) waitsForFee() bool {
	paused := func(x *Schedule) bool {
		return slices.ContainsFunc(x.pauses, func(p contract.Pause) bool { return p.Covers(s.now) })
	}
	unpaid := func(x *Schedule) bool { return x.ID != s.ID && x.lapsed && !x.Barred && !paused(x) }
	return !paused(s) && slices.ContainsFunc(s.account.members, unpaid)
}

// WaitsForPlan reports whether an add-on is suspended with its plan at an instant, or is scheduled to be later.
func (s *Schedule) WaitsForPlan(from int64) bool {
	_, pauses := s.Ahead()
	for _, p := range pauses[len(s.pauses):] {
		if p.Until == 0 || p.Until > from {
			return true
		}
	}
	return false
}
