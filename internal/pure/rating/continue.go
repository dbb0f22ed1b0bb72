package rating

import (
	"math"

	"meridian/internal/pure/money"
)

// Continue is the tally by which a component goes on with what another version of the
// offering has counted by the component of the same name, in a session or a period.
//
// What was used stands at what it was charged. From there on the new version's rules
// hold, for the position that the usage has come to: tiers go on, a step that was begun
// runs to its end and is paid, free units that were used are used, the fee is settled. A
// maximum counts what was charged before; one that is lower than that gives nothing
// back, and nothing more is due. A minimum is of all of the session, or event: it is due
// once, by the version that rates usage when it is not reached. Volume tiers price what
// is used by the new version at the tier that all of the usage reaches.
//
// A component that counts another unit, or in another way, begins anew, and so does a
// session of which nothing was rated.
func (p *Plan) Continue(component int, old *Plan, t Tally) Tally {
	c := &p.components[component]
	was := old.Component(c.name)
	if was < 0 {
		return Tally{}
	}
	o := &old.components[was]
	switch {
	case o.unit != c.unit || o.byPeriod != c.byPeriod || (o.weightScale > 0) != (c.weightScale > 0) || t == Tally{}:
		return Tally{}
	case c.weightScale > 0:
		return t.levelled(c)
	case !c.byPeriod && !t.Started && t.Quantity == 0:
		return Tally{}
	}
	price := t.plain(o)
	next := Tally{State: t.State, Free: t.Free, Lost: t.Lost, Covered: max(t.Covered, t.paid()), Base: t.Base, FlatTo: t.FlatTo, Events: max(t.Events, 1), Started: t.Started}
	if !c.byPeriod && t.HasUsage {
		next.Events = 2
	}
	if t.FlatTo > 0 {
		next.FlatTo = o.pending(&t)
	}
	next.step(p, c, old, &t)
	if c.byPeriod && !c.volume {
		next.Done = min(t.Done, price)
	}
	next.Whole = price - next.Done
	if c.volume {
		next.From, next.Stands, next.Floor = next.Covered, price, t.Charged
	} else if over := next.Whole - c.maxEvent; over > 0 { // the event has come to its maximum
		next.Done, next.Whole = next.Done+over, c.maxEvent
	}
	if next.plain(c) < price {
		next.Stands = price
	}
	if t.Charged > price {
		next.Floor = t.Charged
	}
	next.TopUp = t.Charged - next.plain(c)
	if p.Follows(component, next) {
		w := walk{plan: p, c: c, ctx: Context{Component: component}, budget: Unlimited, quiet: true}
		if w.run(Use{Quantity: t.Quantity}) == nil {
			next.Rem = w.s.Rem
		}
	}
	return next
}

// pending is from where on the flat parts of tiers are due yet: from the first that this
// version has and has not charged, or from where usage stands.
func (c *component) pending(t *Tally) int64 {
	from := max(t.FlatTo, t.Covered)
	for i := range c.zones {
		for _, r := range c.zones[i].all() {
			for j := range r.segments {
				if g := &r.segments[j]; g.flat > 0 && g.from >= t.FlatTo {
					from = min(from, g.from)
				}
			}
		}
	}
	return from
}

// step has a step that the old version began run to its end: by a rule of the new one
// that ends, or goes on, with its event as the old one's does.
func (s *Tally) step(p *Plan, c *component, old *Plan, t *Tally) {
	if t.Rule == 0 || t.Covered <= t.paid() {
		return
	}
	carries := old.rules[t.Rule-1].carries
	if s.Rule = p.ruleThat(c, carries); s.Rule == 0 && c.byPeriod && !carries { // no rule of the new version's ends with its event
		s.Lost += t.Covered - t.paid()
	}
}

// ruleThat is 1 + a rule of a component whose steps go on beyond their event, or do not; 0 = it has none.
func (p *Plan) ruleThat(c *component, carries bool) int32 {
	for i := range c.zones {
		for _, r := range c.zones[i].all() {
			for j := range r.segments {
				if rule := r.segments[j].rule; p.rules[rule].carries == carries {
					return rule + 1
				}
			}
		}
	}
	return 0
}

// levelled is the tally of weighted units in another version's terms: the level goes on,
// at what it was charged. Where a maximum is lower than that now, it stands: units that go
// give nothing back, and nothing more is due.
func (s Tally) levelled(c *component) Tally {
	if !c.byPeriod {
		return Tally{}
	}
	if s.Charged > c.maxPeriod {
		s.Stands = s.Charged
	}
	s.Done, s.DoneRem, s.Whole, s.Rem, s.TopUp, s.Rule = s.Charged, 0, 0, 0, 0, 0
	s.Started, s.HasUsage = false, false
	return s
}

// Follows tells whether a tally that Continue has made follows from its durable state,
// as Resume gives it.
func (p *Plan) Follows(component int, t Tally) bool {
	return t == Tally{} || p.components[component].byPosition() && t.Started && t.Free == 0 && t.Lost == 0 && t.Covered == t.Quantity && t.Stands == 0 && t.Floor == 0
}

// ByPosition tells whether a component's price of a count depends on its position alone:
// whatever a session was charged before, what follows costs the same.
func (p *Plan) ByPosition(component int) bool { return p.components[component].byPosition() }

// byPosition tells whether the price of a count depends on its position alone, whatever
// those before it were charged.
func (c *component) byPosition() bool {
	if c.byPeriod || c.volume || c.weightScale > 0 || c.freeUnits > 0 || c.minEvent > 0 || c.maxEvent < math.MaxInt64 {
		return false
	}
	if len(c.zones) != 1 || c.inline != nil || c.shared != nil || len(c.zones[0].windowed) > 0 || c.zones[0].always == nil {
		return false
	}
	r := c.zones[0].always
	for i := range r.segments {
		if r.segments[i].step != 1 || r.segments[i].flat != 0 {
			return false
		}
	}
	return r.maxCost == math.MaxInt64
}

// all lists the rates of a zone.
func (z *zoneRates) all() []*rate {
	if z.always == nil {
		return z.windowed
	}
	return append([]*rate{z.always}, z.windowed...)
}

// resumed makes the tally that stands for all of a quantity one of a session that
// another version has begun: it was charged something else until here.
func (s *Tally) resumed(charged money.Amount) error {
	more, err := money.Sub(charged, s.Charged)
	if err == nil {
		s.Whole, err = money.Add(s.Whole, more)
	}
	s.Charged = charged
	return err
}

// Same tells whether a component of the same name in another version counts what this
// one counts, so that its tally goes on.
func (p *Plan) Same(component int, old *Plan) bool {
	c := &p.components[component]
	was := old.Component(c.name)
	return was >= 0 && old.components[was].unit == c.unit && old.components[was].byPeriod == c.byPeriod
}
