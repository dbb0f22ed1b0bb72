package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// sale is what is rated when an event is sold.
type sale struct {
	at    charging.Session
	use   rating.Use
	count int     // of the subscription's counted components: where the next is kept
	next  counted // before the sale, of a component that is counted by period
}

// stand has a sale go on with what the subscription has counted in the period of the
// event: the free ones, the tiers, the minimum and maximum. An event is one report, so
// that its bounds are its own whatever else was sold.
func (s *State) stand(x *sale, sub *Subscription, o *version) {
	c := x.at.Context.Component
	if o.Usage[c].Counted != tariff.ByPeriod {
		return
	}
	x.count, x.next = s.countOf(sub, o, c, x.use.From)
	x.at.State, x.at.Draws, x.at.Ledger = x.next.tally, slices.Clone(x.next.draws), x.next.bears.Clone()
	x.at.Others = s.countedOthers(sub, o, c, x.use.From)
	x.use.New = true
	x.at.Anew(o.plan)
}

// weigh finds for which part of the period weighted units come or go: what the seller says,
// or what is left of it.
func (x *sale) weigh(o *version, c *command.Event) {
	switch u := &o.Usage[x.at.Context.Component]; {
	case u.WeightScale == 0:
	case c.Weighed:
		x.use.Weight = c.Weight
	default:
		x.use.Weight = o.plan.Weigh(x.at.Context.Component, u.CountedEvery(), x.next.until, c.Event, c.Quantity > 0)
	}
}

// sold keeps what a sale came to, as the record's part and as the subscription's count.
func (s *State) sold(x *sale, sub *Subscription, sess *Session) {
	p := &sess.rated.parts[0]
	if x.use.New {
		p.period, p.begun, p.before, p.drawn = x.next.from, true, x.next.tally, x.next.draws
		x.next.by, x.next.tally, x.next.draws, x.next.bears = sess.Key, x.at.State, slices.Clone(x.at.Draws), x.at.Ledger
		s.keepCount(sub, x.count, x.next, x.use.From)
	}
	p.tally, p.draws = x.at.State, x.at.Draws
}
