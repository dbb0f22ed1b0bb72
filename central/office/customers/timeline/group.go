package timeline

import (
	"cmp"
	"iter"
	"slices"
	"sync"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
)

// keptVariants is how many changed copies a group remembers. A preview compares only a few.
const keptVariants = 4

// group is the running services of an account. What they mean for each other is worked out once for all of them, at the
// first use, so they must not change after that.
type group struct {
	members []*Schedule
	now     int64

	byID     func() map[string]*Schedule
	fates    func() map[string]*fate
	holdings func() []holding

	mu       sync.Mutex
	variants []*group // each has one other member
}

func newGroup(members []*Schedule, now int64) *group {
	g := &group{members: members, now: now}
	g.byID = sync.OnceValue(func() map[string]*Schedule {
		out := make(map[string]*Schedule, len(members))
		for _, s := range members {
			out[s.ID] = s
		}
		return out
	})
	g.fates, g.holdings = sync.OnceValue(g.findFates), sync.OnceValue(g.findHoldings)
	return g
}

// with returns the group with a member as a preview has changed it.
func (g *group) with(s *Schedule) *group {
	has := func(x *group) bool { return x.byID()[s.ID].runsLike(s) }
	if g.byID()[s.ID] == nil || has(g) {
		return g
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := slices.IndexFunc(g.variants, has); i >= 0 {
		return g.variants[i]
	}
	members := slices.Clone(g.members)
	members[slices.Index(members, g.byID()[s.ID])] = new(*s)
	variant := newGroup(members, g.now)
	g.variants = append(g.variants[max(len(g.variants)-keptVariants+1, 0):], variant)
	return variant
}

// runsLike compares all that Schedule.at and stoppedSince read.
func (s *Schedule) runsLike(other *Schedule) bool {
	samePlan := s.Offering == other.Offering && s.bought == other.bought
	sameState := s.Barred == other.Barred && s.lapsed == other.lapsed && s.stopped == other.stopped
	return samePlan && sameState && slices.Equal(s.orders, other.orders) && slices.Equal(s.pauses, other.pauses)
}

// moments yields the services now, and after each of their orders and pauses. Add-ons leave with their plans.
func (g *group) moments() iter.Seq2[int64, []addon.Service] {
	instants := []int64{g.now}
	for _, s := range g.members {
		for _, o := range s.orders {
			instants = append(instants, o.At)
		}
		for _, p := range s.pauses {
			instants = append(instants, max(p.From, g.now), max(p.Until, g.now))
		}
	}
	slices.Sort(instants)
	instants = slices.Compact(instants)
	return func(yield func(int64, []addon.Service) bool) {
		var before []addon.Service
		ended := map[string]bool{}
		for _, at := range instants {
			services := make([]addon.Service, 0, len(g.members))
			for _, s := range g.members {
				if x, ok := s.at(at); ok && !ended[x.ID] {
					services = append(services, x)
				}
			}
			for _, d := range addon.Ending(before, services) {
				ended[d.ID] = true
			}
			before = slices.DeleteFunc(services, func(x addon.Service) bool { return ended[x.ID] })
			if !yield(at, before) {
				return
			}
		}
	}
}

// fate is what the other services of its account do to a service.
type fate struct {
	pauses []contract.Pause // in which it waits for its plan
	waits  bool             // the last of them has no end
	leaves int64            // the first moment without it; 0 = none
	seen   int64            // the last moment with it
}

func (g *group) findFates() map[string]*fate {
	fates := make(map[string]*fate, len(g.members))
	for _, s := range g.members {
		fates[s.ID] = &fate{}
	}
	for at, services := range g.moments() {
		stoppedBy := map[string]string{}
		for _, d := range addon.Suspended(services) { // an add-on comes after what it depends on
			stoppedBy[d.ID] = cmp.Or(stoppedBy[d.Plan], d.Plan)
		}
		for _, x := range services {
			f := fates[x.ID]
			plan, suspended := stoppedBy[x.ID]
			switch {
			case suspended && !f.waits && at > g.now:
				f.pauses = append(f.pauses, contract.Pause{From: at})
			case suspended && !f.waits:
				f.pauses = append(f.pauses, contract.Pause{From: g.byID()[plan].stoppedSince()})
			case !suspended && f.waits:
				f.pauses[len(f.pauses)-1].Until = at
			}
			f.waits, f.seen = suspended, at
		}
		for _, f := range fates {
			if f.seen != at && f.leaves == 0 {
				f.leaves = at
			}
		}
	}
	return fates
}

// holding is the plans that an account holds from an instant on.
type holding struct {
	at      int64
	holders map[string][]string // by plan, at most two services
}

func (g *group) findHoldings() (list []holding) {
	for at, services := range g.moments() {
		h := holding{at, map[string][]string{}}
		for _, x := range services {
			for _, plan := range []string{x.Offering.ID, x.Offering.PriceOf} {
				if plan != "" && len(h.holders[plan]) < 2 {
					h.holders[plan] = append(h.holders[plan], x.ID)
				}
			}
		}
		list = append(list, h)
	}
	return list
}

// beside lists the plans of all services but one.
func (h *holding) beside(service string) (plans []string) {
	for plan, holders := range h.holders {
		if len(holders) > 1 || holders[0] != service {
			plans = append(plans, plan)
		}
	}
	slices.Sort(plans)
	return plans
}
