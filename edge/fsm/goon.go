package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// switchVersion cuts what was rated by the old version, if anything is uncut, and
// begins the new one's rating state: of the same offering from where the old one's
// is, see rating.Plan.Continue. The delta that is about to be priced stays out of that
// cut.
func (s *State) switchVersion(sess *Session, o *version, d session.Delta, from int64, uncut bool) {
	if uncut {
		s.cutBefore(sess, d, from)
	}
	if old := s.offeringVersion(sess.Offering, sess.Version).of(sess.Service); s.Level >= command.LevelUnpaid && old != nil && old.metersIn(tariff.Bytes) != o.metersIn(tariff.Bytes) {
		sess.Limit = 0 // it counted something else: see renewHold
	}
	plain := o.plain() && (len(o.meters) == 0 || !s.keepsVolume(s.subscriptionOf(sess), o, ""))
	next, state := o.begin(sess, sess.Meter.Seconds-d.Seconds, s.ratedBy(sess, o), plain, s.Level)
	sess.Offering, sess.Version, sess.rated = o.ID, o.Version, next
	sess.Rating, sess.CutBefore = state, state
}

// ratedBy is the version of the same offering by which a session was rated, or nil.
func (s *State) ratedBy(sess *Session, o *version) *version {
	if sess.Offering != o.ID || o.ID == "" {
		return nil
	}
	return s.offeringVersion(sess.Offering, sess.Version).of(sess.Service)
}

// begin makes the state by which a version rates what comes after so many seconds of a
// session, from where another version of the offering has left it, if one rated it: nil
// and the two numbers where these are all that it needs.
func (v *version) begin(sess *Session, seconds int64, old *version, plain bool, level uint64) (*rated, rating.State) {
	tallies := make([]rating.Tally, len(v.meters))
	for i := range tallies {
		if old != nil && !v.byPeriod(i) {
			tallies[i] = v.plan.Continue(v.meters[i], old.plan, old.tallyOf(sess, v.Usage[v.meters[i]].Name))
		}
	}
	if plain && (len(tallies) == 0 || v.plan.Follows(v.meters[0], tallies[0])) {
		if len(tallies) == 0 {
			return nil, rating.State{}
		}
		return nil, tallies[0].State
	}
	x := &rated{parts: make([]ratedPart, len(v.meters))}
	for i := range x.parts {
		p := &x.parts[i]
		p.component, p.tally, p.before = v.Usage[v.meters[i]].Name, tallies[i], tallies[i]
		if old != nil {
			p.draws = charging.Kept(v.plan, v.meters[i], sess.drawsOf(p.component))
			p.drawn = slices.Clone(p.draws)
		}
		p.start = sess.Key.Start + seconds
		if v.plan.Unit(v.meters[i]) == tariff.Seconds {
			p.start -= tallies[i].Quantity
		}
		p.zone, _ = v.plan.Zone(v.meters[i], sess.Called)
		p.zoneName = v.plan.ZoneName(v.meters[i], p.zone)
		if p.begun = old != nil && old.begunBy(sess, p.component) && v.plan.Same(v.meters[i], old.plan); p.begun {
			was := &sess.rated.parts[sess.rated.part(p.component)]
			if p.period, p.left, p.terms = was.period, was.left, was.terms; was.terms != v.Version && level < command.LevelCountKept { // see leftBy
				p.left, p.terms = v.plan.Stands(v.meters[i], old.plan, was.left), v.Version
				p.left.Rule, p.left.Ahead = 0, 0
			}
		}
	}
	if old != nil && sess.rated != nil {
		for _, p := range sess.rated.parts[min(len(old.meters), len(sess.rated.parts)):] {
			if p.period == 0 && v.Aside(p.component) {
				t := charging.Follow(v.plan, v.plan.Component(p.component), old.plan, p.tally)
				x.parts = append(x.parts, ratedPart{component: p.component, tally: t, before: t})
			}
		}
	}
	return x, rating.State{}
}

// begunBy tells whether a session has begun in a component that is counted by period.
func (v *version) begunBy(sess *Session, component string) bool {
	if sess.rated == nil {
		return false
	}
	for i := range sess.rated.parts {
		if p := &sess.rated.parts[i]; p.component == component {
			return p.begun
		}
	}
	return false
}

// drawsOf is what allowances and promotions have paid of a session by a component.
func (sess *Session) drawsOf(component string) []charging.Draw {
	if sess.rated == nil {
		return nil
	}
	for i := range sess.rated.parts {
		if p := &sess.rated.parts[i]; p.component == component {
			return p.draws
		}
	}
	return nil
}

// tallyOf is where a session stands by a component, zero where it has not rated by it.
func (v *version) tallyOf(sess *Session, component string) rating.Tally {
	if x := sess.rated; x != nil {
		for i := range v.meters {
			if x.parts[i].component == component {
				return x.parts[i].tally
			}
		}
		return rating.Tally{}
	}
	if len(v.meters) == 0 || v.Usage[v.meters[0]].Name != component {
		return rating.Tally{}
	}
	t, err := v.plan.Resume(rating.Context{Component: v.meters[0], Start: sess.Key.Start}, sess.Rating)
	if err != nil {
		return rating.Tally{}
	}
	return t
}

// ahead is the state from which a session's usage to come is priced by a version: its
// own, or where the version that has rated it leaves it.
func (s *State) ahead(sess *Session, sub *Subscription, o *version) (*charging.Session, error) {
	if sess.Offering == o.ID && sess.Version == o.Version {
		c, err := s.sitting(sess, o, 0)
		if err == nil {
			s.foresee(c, sub, o, sess, sess.begun())
		}
		return c, err
	}
	c := &charging.Session{Context: o.context(sess.Called, s.seconds())}
	begun := false
	if old := s.ratedBy(sess, o); old != nil && len(o.meters) > 0 {
		if name := o.Usage[o.meters[0]].Name; o.byPeriod(0) {
			begun = old.begunBy(sess, name) && o.plan.Same(o.meters[0], old.plan)
		} else {
			c.State = o.plan.Continue(o.meters[0], old.plan, old.tallyOf(sess, name))
			c.Draws = charging.Kept(o.plan, o.meters[0], sess.drawsOf(name))
			c.Context.Start -= c.State.Quantity
		}
	}
	s.foresee(c, sub, o, sess, begun)
	return c, nil
}
