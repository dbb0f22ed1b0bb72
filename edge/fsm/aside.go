package fsm

import (
	"cmp"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// asides are the components at whose prices allowances pay for usage of one.
func (v *version) asides(component int) (list []int) {
	for i := range v.terms {
		if t := &v.terms[i]; t.RatedBy > 0 && t.Components&(1<<component) != 0 && !slices.Contains(list, t.RatedBy-1) {
			list = append(list, t.RatedBy-1)
		}
	}
	return list
}

// follow is the tally by which a component goes on with what another version has rated.
func (v *version) follow(component int, old *version, t rating.Tally) rating.Tally {
	if v.Aside(v.Usage[component].Name) {
		return charging.Follow(v.plan, component, old.plan, t)
	}
	return v.plan.Continue(component, old.plan, t)
}

// otherName names the part, or the count, of a rated_by component. seller is nil for one of the version's own.
func (v *version) otherName(seller *rating.Plan, component int) string {
	if seller != nil {
		return seller.FullName(component)
	}
	return v.plan.Name(component)
}

// otherNamed undoes otherName.
func (s *State) otherNamed(o *version, name string, t rating.Tally) charging.Other {
	if id, number, component, kept := journal.Seller(name); kept {
		if v := s.offeringVersion(id, number); v != nil {
			return charging.Other{Component: v.plan.Component(component), State: t, Seller: v.plan}
		}
	}
	return charging.Other{Component: o.plan.Component(name), State: t}
}

// otherCount is countOf for a rated_by component. Another version's has the period of the usage that it prices.
func (s *State) otherCount(sub *Subscription, o *version, usage int, name string, at int64) (int, counted) {
	if k := o.plan.Component(name); k >= 0 {
		return s.countOf(sub, o, k, at)
	}
	_, main := s.countOf(sub, o, usage, at)
	k := slices.IndexFunc(sub.seldom().counted, func(c counted) bool { return c.offering == o.ID && c.component == name })
	if k >= 0 && sub.rare.counted[k].from == main.from {
		return k, sub.rare.counted[k]
	}
	return k, counted{offering: o.ID, version: o.Version, component: name, from: main.from, until: main.until}
}

// others are where a session stands by the prices of other components.
func (s *State) others(x *rated, o *version) (list []charging.Other) {
	for i := len(o.meters); i < len(x.parts); i++ {
		if p := &x.parts[i]; p.period == 0 {
			list = append(list, s.otherNamed(o, p.component, p.tally))
		}
	}
	return list
}

// countedOthers are the same of what a subscription counts by period.
func (s *State) countedOthers(sub *Subscription, o *version, component int, at int64) (list []charging.Other) {
	for _, c := range o.asides(component) {
		if k, have := s.countOf(sub, o, c, at); k >= 0 {
			list = append(list, charging.Other{Component: c, State: have.tally})
		}
	}
	for i := range sub.seldom().counted {
		c := &sub.rare.counted[i]
		if _, _, _, kept := journal.Seller(c.component); kept && c.offering == o.ID {
			_, have := s.otherCount(sub, o, component, c.component, at)
			list = append(list, s.otherNamed(o, c.component, have.tally))
		}
	}
	return list
}

// aside keeps what usage of a part has come to by the prices of other components, as parts of
// their own. Where the part is counted by period, so are they.
func (s *State) aside(sess *Session, sub *Subscription, o *version, of int, c *charging.Session, r *charging.Result, w *charging.Wallet, at int64) {
	x := sess.rated
	for i := range r.Asides {
		a, start, period := &r.Asides[i], x.parts[of].start, x.parts[of].period
		name := o.otherName(a.Seller, a.Component)
		k := x.part(name)
		if k < 0 {
			k = len(x.parts)
			x.parts = append(x.parts, ratedPart{component: name})
		}
		p := &x.parts[k]
		if len(p.uses) == 0 {
			p.zone, p.zoneName = a.Zone, cmp.Or(a.Seller, o.plan).ZoneName(a.Component, a.Zone)
			if p.start, p.period = start, period; period != 0 {
				p.before = rating.Tally{}
				if j, have := s.otherCount(sub, o, c.Context.Component, name, at); j >= 0 {
					p.before = have.tally
				}
			}
		}
		if p.note(a.Use, a.Slices, w, true); len(p.uses) > 1 { // the part that it is for has the reports
			p.uses[0].Quantity, p.uses[0].To, p.uses = p.uses[0].Quantity+a.Use.Quantity, a.Use.To, p.uses[:1]
		}
	}
	for _, other := range c.Others {
		k := x.part(o.otherName(other.Seller, other.Component))
		if k < 0 || x.parts[k].tally == other.State {
			continue
		}
		p := &x.parts[k]
		if p.tally = other.State; p.period != 0 {
			j, next := s.otherCount(sub, o, c.Context.Component, p.component, at)
			next.tally, next.by = other.State, sess.Key
			s.keepCount(sub, j, next, at)
		}
	}
}

// part finds a component's part, -1 where there is none.
func (x *rated) part(component string) int {
	return slices.IndexFunc(x.parts, func(p ratedPart) bool { return p.component == component })
}
