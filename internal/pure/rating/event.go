package rating

import "meridian/internal/pure/money"

// Event is what a tally has of one event or session of a period while another goes on with it:
// its price within its bounds, and the step that it has begun.
type Event struct {
	Whole             money.Amount
	TopUp             money.Amount // what other versions have charged above that, as a minimum
	Rem               uint64
	Used, Ahead       int64 // counts since it began; paid for ahead, and its own
	Rule              int32
	Started, HasUsage bool
}

// Leave settles the event at hand, as the beginning of another does, and gives what it takes
// to go on with it.
func (p *Plan) Leave(component int, t Tally) (Tally, Event) {
	e := Event{Whole: t.Whole, Rem: t.Rem, Used: t.Quantity - t.Base, Rule: t.Rule, Started: t.Started, HasUsage: t.HasUsage}
	c, events, lost := &p.components[component], t.Events, t.Lost
	if whole, _ := c.settled(t.Whole, t.Rem, t.HasUsage); t.Floor > 0 {
		e.TopUp = max(t.Floor-t.Done-whole, 0)
	}
	t.begin(p, c)
	t.Events, e.Ahead = events, t.Lost-lost
	return t, e
}

// Enter goes on with an event where the one at hand was left.
func (p *Plan) Enter(component int, t Tally, e Event) Tally {
	c := &p.components[component]
	t.Base, t.Started = t.Quantity-e.Used, e.Started
	if c.volume || c.weightScale > 0 { // priced as a whole, over all events
		return t
	}
	whole, rem := c.settled(e.Whole, e.Rem, e.HasUsage)
	if t.DoneRem < rem {
		t.Done, t.DoneRem = t.Done-1, t.DoneRem+c.den
	}
	t.Done, t.DoneRem = t.Done-whole-e.TopUp, t.DoneRem-rem
	t.Whole, t.Rem, t.HasUsage = e.Whole, e.Rem, e.HasUsage
	t.Stands = max(t.Stands-(whole+e.TopUp-min(e.Whole, c.maxEvent)), 0)
	if t.total(c) < t.Charged { // what a minimum has charged counts for what follows
		t.Floor = t.Charged
	}
	t.TopUp = t.total(c) - t.plain(c)
	if e.Ahead > 0 && int(e.Rule) <= len(p.rules) { // below feature level 4 it may be another version's
		t.Lost, t.Rule = t.Lost-e.Ahead, e.Rule
	}
	return t
}

// settled is what an event has cost in all.
func (c *component) settled(whole money.Amount, rem uint64, used bool) (money.Amount, uint64) {
	if used && whole < c.minEvent {
		whole, rem = c.minEvent, 0
	}
	if whole >= c.maxEvent {
		whole, rem = c.maxEvent, 0
	}
	return whole, rem
}

// Stands is an event that an old version has left in the terms of this one: its price stands at
// what it was charged, and its step is paid and runs to its end.
func (p *Plan) Stands(component int, old *Plan, e Event) Event {
	c := &p.components[component]
	if was := old.Component(c.name); was >= 0 {
		o := &old.components[was]
		charged, _ := o.settled(e.Whole, e.Rem, e.HasUsage)
		e.Whole = min(e.Whole, o.maxEvent)
		e.TopUp += charged - e.Whole
	}
	e.Whole = min(e.Whole, c.maxEvent)
	if e.Rem, e.Rule, e.HasUsage = 0, p.ruleThat(c, false), false; e.Rule == 0 || e.Ahead == 0 {
		e.Rule, e.Ahead = 0, 0
	}
	return e
}
