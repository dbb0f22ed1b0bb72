package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// counted is the rating state of a component that is counted by period, of one
// subscription and offering: all its sessions go on with it, one after the other.
type counted struct {
	offering  string
	version   uint32 // by whose plan the tally is
	component string
	from      int64 // the period, Unix seconds
	until     int64
	tally     rating.Tally
	draws     []charging.Draw
	bears     charging.Ledger    // who bears the tally's charge, where the price may fall
	by        journal.SessionKey // session that was rated last
	fired     []string           // thresholds that were crossed
	owed      bool               // nobody has paid what was charged last, a step that goes on maybe
	paused    int64              // days of the period in pauses that have ended, where it has a minimum
}

// byPeriod tells whether the i-th meter is counted by period.
func (v *version) byPeriod(i int) bool { return v.Usage[v.meters[i]].Counted == tariff.ByPeriod }

// periodOf is the calendar's period of a component that holds an instant.
func (v *version) periodOf(component int, at int64) (from, until int64) {
	if k := v.RatesFor(v.Usage[component].Name); k >= 0 { // it has prices for what another counts
		component = k
	}
	every := tariff.Period{Unit: tariff.Month, Count: 1}
	if e := v.Usage[component].Every; e != nil {
		every = *e
	}
	return v.plan.Around(every, true, at, at)
}

// countOf finds the state of a component for usage at an instant, without changing
// it: the zero state where a period begins. Usage from before the present period that
// is reported in it counts in it. What was counted by another version of the offering
// goes on, see rating.Plan.Continue, unless the period is another now.
func (s *State) countOf(sub *Subscription, o *version, component int, at int64) (int, counted) {
	name := o.Usage[component].Name
	if k := o.RatesFor(name); k >= 0 { // it goes by the count of what it prices
		if main := sub.countedOf(o, o.Usage[k].Name); main != nil {
			at = max(at, main.from)
		}
	}
	k := slices.IndexFunc(sub.seldom().counted, func(c counted) bool { return c.offering == o.ID && c.component == name })
	if k < 0 { // a period that is over for so long may have been forgotten, and does not begin again: see keepCount
		at = max(at, s.seconds()-s.Policy.StaleAfter)
	} else if s.Level >= command.LevelCountKept {
		at = max(at, sub.rare.counted[k].from)
	}
	from, until := o.periodOf(component, at)
	fresh := counted{offering: o.ID, version: o.Version, component: name, from: from, until: until}
	if k < 0 {
		return k, fresh
	}
	have := sub.rare.counted[k]
	if at >= have.until {
		fresh.from = max(from, have.until) // this version's periods, or its zone, may be others
		fresh.by, fresh.fired = have.by, o.lasting(have.fired)
		return k, fresh
	}
	if have.version != o.Version {
		old := s.offeringVersion(o.ID, have.version)
		if old == nil || !o.plan.Same(component, old.plan) || have.until != until {
			fresh.by, fresh.fired = have.by, have.fired
			return k, fresh
		}
		have = o.continued(component, old, have)
	}
	have.draws = slices.Clone(have.draws)
	return k, have
}

// turn makes the subscription's counted components ready for what a session is about
// to have rated: another session's usage that is not cut yet is cut before, and so is
// its own of a period that has ended, so that each record goes on where the one before
// it ended.
func (s *State) turn(sess *Session, sub *Subscription, o *version, from int64, d session.Delta) {
	for i := range o.meters {
		if !o.byPeriod(i) {
			continue
		}
		k, next := s.countOf(sub, o, o.meters[i], from)
		if k >= 0 {
			have := &sub.rare.counted[k]
			if have.by != sess.Key {
				if other := s.sessions[have.by]; other != nil {
					s.cut(other)
				}
			} else if len(sess.rated.parts[i].uses) > 0 && (next.from != have.from || next.version != have.version) {
				s.cutBefore(sess, d, from)
			}
		}
		if k >= 0 && next.from != sub.rare.counted[k].from {
			s.endPeriods(sub, o, o.meters[i], from)
			k, next = s.countOf(sub, o, o.meters[i], from)
		}
		s.alternate(sess, o, i, &next)
		next.by = sess.Key
		s.keepCount(sub, k, next, from)
		p := &sess.rated.parts[i]
		if len(p.uses) == 0 {
			p.before, p.drawn = next.tally, slices.Clone(next.draws)
		}
		p.period = next.from
	}
}

// alternate has a session go on with its own part of what is counted, its steps, fee and bounds,
// where another has used of the period last, whose own is put aside.
func (s *State) alternate(sess *Session, o *version, i int, next *counted) {
	p, component := &sess.rated.parts[i], o.meters[i]
	if next.by == sess.Key || next.by == (journal.SessionKey{}) {
		return
	}
	t, event := o.plan.Leave(component, next.tally)
	if other := s.sessions[next.by]; other != nil && other.rated != nil && other.Key.NAS != eventsNAS {
		if k := other.rated.part(p.component); k >= 0 && other.rated.parts[k].period == next.from {
			s.beforeSession(other)
			other.rated.parts[k].left, other.rated.parts[k].terms = event, o.Version
		}
	}
	if p.period != next.from { // others have begun this one
		p.begun = false
	}
	if p.begun {
		next.tally, next.draws = o.plan.Enter(component, t, s.leftBy(p, o, component)), charging.Own(o.plan, component, next.draws, p.draws)
	}
}

// leftBy is where a session was left in a period, in the terms of the version by which it goes on: the
// session that took its place may have had another.
func (s *State) leftBy(p *ratedPart, o *version, component int) rating.Event {
	if old := s.offeringVersion(o.ID, p.terms); old != nil && p.terms != o.Version && s.Level >= command.LevelCountKept {
		return o.plan.Stands(component, old.plan, p.left)
	}
	return p.left
}

// keepCount keeps a component's state where countOf has found it; those of other offerings
// are forgotten when no session can report of their periods any more.
func (s *State) keepCount(sub *Subscription, k int, next counted, at int64) {
	s.beforeSubscription(sub)
	if x := sub.keeps(); k < 0 {
		x.counted = slices.DeleteFunc(x.counted, func(c counted) bool { return c.until+s.Policy.StaleAfter <= at && c.offering != next.offering })
		x.counted = append(x.counted, next)
	} else {
		x.counted[k] = next
	}
}

// cutBefore cuts what a session used before a report that is about to be rated.
func (s *State) cutBefore(sess *Session, d session.Delta, from int64) {
	after := sess.Meter
	sess.Meter = session.Meter{In: after.In - d.In, Out: after.Out - d.Out, Seconds: after.Seconds - d.Seconds, Event: from}
	s.cut(sess)
	sess.Meter = after
	sess.Uncut = max(s.seconds(), 1)
}

// counting has a session go on with what its subscription has counted. Time is that of
// the session: the count of the period stands where the session began to use it.
func (s *State) counting(c *charging.Session, sess *Session, sub *Subscription, o *version, i int, used int64) (begins bool) {
	p := &sess.rated.parts[i]
	have := sub.countedOf(o, p.component) // turn has put it there
	c.State, c.Draws, c.Ledger = have.tally, slices.Clone(have.draws), have.bears.Clone()
	base := have.tally.Base
	if !p.begun {
		base = have.tally.Quantity
	}
	c.Context.Start = sess.Key.Start + used - (have.tally.Quantity - base)
	if len(p.uses) == 0 {
		p.start = c.Context.Start
	}
	return !p.begun
}

// keep notes what the i-th meter has come to.
func (s *State) keep(sess *Session, sub *Subscription, o *version, i int) {
	p := &sess.rated.parts[i]
	p.begun = true
	x := sub.countedOf(o, p.component)
	x.tally, x.draws, x.bears, p.bears = p.tally, slices.Clone(p.draws), p.bears, charging.Ledger{}
}

// paidBy notes whether what a debit has charged was paid.
func (c *counted) paidBy(r *charging.Result) {
	if r.Overrun > 0 || len(r.Payments) > 0 {
		c.owed = r.Overrun > 0
	}
}

// owes tells whether the step that a session goes on with, or one that is to begin, was not
// paid. Of a session that counts by itself it is enough that it has overrun.
func (s *State) owes(sub *Subscription, o *version, sess *Session) bool {
	if !o.byPeriod(0) {
		return sess != nil && sess.OverrunTotal > 0
	}
	have := sub.countedOf(o, o.Usage[o.meters[0]].Name)
	return have != nil && have.owed
}

// countedOf is the state of a component that has been counted, or nil.
func (sub *Subscription) countedOf(o *version, component string) *counted {
	list := sub.seldom().counted
	for k := range list {
		if x := &list[k]; x.offering == o.ID && x.component == component {
			return x
		}
	}
	return nil
}

// foresee is where a session that is held for, or is to begin, stands in the first
// meter's count, and by which prices it goes on.
func (s *State) foresee(c *charging.Session, sub *Subscription, o *version, sess *Session, begun bool) {
	c.Context.Zone = s.zoneAt(sub, o, o.meters[0], c.Context.Zone, s.seconds())
	if !o.byPeriod(0) {
		return
	}
	_, have := s.countOf(sub, o, o.meters[0], s.seconds())
	c.State, c.Draws, c.Ledger = have.tally, have.draws, have.bears
	c.Others = s.countedOthers(sub, o, o.meters[0], s.seconds())
	if begun && have.by != sess.Key { // others have gone on beside it
		p := &sess.rated.parts[max(sess.rated.part(o.Usage[o.meters[0]].Name), 0)]
		if begun = p.period == have.from; begun {
			t, _ := o.plan.Leave(o.meters[0], c.State)
			c.State, c.Draws = o.plan.Enter(o.meters[0], t, s.leftBy(p, o, o.meters[0])), charging.Own(o.plan, o.meters[0], c.Draws, p.draws)
		}
	}
	if !begun {
		c.State = o.plan.Begin(c.Context, c.State)
		c.Anew(o.plan)
	}
	c.Context.Start = s.seconds() - (c.State.Quantity - c.State.Base)
}

// begun tells whether the session has begun in the first meter's count.
func (sess *Session) begun() bool { return sess.rated != nil && sess.rated.parts[0].begun }

// lasting keeps of the thresholds that fired those that do not recur.
func (v *version) lasting(fired []string) (kept []string) {
	for _, name := range fired {
		if slices.ContainsFunc(v.Thresholds, func(t tariff.Threshold) bool { return t.Name == name && !t.Recurring }) {
			kept = append(kept, name)
		}
	}
	return kept
}

// What stands beside the version of a count.
const (
	hasLedger = 1 << 32 // there is one behind it
	isOwed    = 1 << 33
	hasPaused = 1 << 34
)

func appendCounted(w *canon.Writer, list []counted) {
	w.Uvarint(uint64(len(list)))
	for i := range list {
		c := &list[i]
		w.String(c.offering)
		version := uint64(c.version)
		if !c.bears.Empty() {
			version |= hasLedger
		}
		if c.owed {
			version |= isOwed
		}
		if c.paused > 0 {
			version |= hasPaused
		}
		w.Uvarint(version)
		w.String(c.component)
		w.Varint(c.from)
		w.Varint(c.until)
		journal.AppendTally(w, &c.tally)
		journal.AppendDraws(w, drawsOf(c.draws))
		c.by.Append(w)
		w.Uvarint(uint64(len(c.fired)))
		for _, name := range c.fired {
			w.String(name)
		}
		if !c.bears.Empty() {
			appendLedger(w, &c.bears)
		}
		if c.paused > 0 {
			w.Uvarint(uint64(c.paused))
		}
	}
}

func readCounted(r *canon.Reader, t *texts) (list []counted) {
	for n := r.Count(20); n > 0; n-- {
		c := counted{offering: t.one(r.String())}
		version := r.Uvarint()
		c.owed = version&isOwed != 0
		c.version, c.component, c.from, c.until = uint32(version), t.one(r.String()), r.Varint(), r.Varint()
		c.tally, c.draws, c.by = journal.ReadTally(r), readDraws(r), journal.ReadSessionKey(r)
		for m := r.Count(1); m > 0; m-- {
			c.fired = append(c.fired, t.one(r.String()))
		}
		if version&hasLedger != 0 {
			c.bears = readLedger(r)
		}
		if version&hasPaused != 0 {
			c.paused = int64(r.Uint32())
		}
		if version >= hasPaused<<1 || version&hasLedger != 0 && c.bears.Empty() || version&hasPaused != 0 && c.paused == 0 {
			r.Fail("version %d of what %s has counted is above 32 bits", version, c.component)
		}
		list = append(list, c)
	}
	return list
}
