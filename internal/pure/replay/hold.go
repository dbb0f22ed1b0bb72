package replay

import (
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// held is what a session holds ahead of its usage: others cannot use it meanwhile.
type held struct {
	parts       map[string]int64 // by bucket
	used, limit int64            // counts of the leading component
	unit        tariff.Unit      // of those
	until       int64            // Unix seconds; without a report it ends then
	over        bool             // nothing could be held: the session is cut off
	by          *Version         // that charged its newest report
	zone        int              // in which that was priced
}

// repriced notes in which zone a report is priced, and tells whether the one before was in another. Each
// version begins in the destination's own.
func (h *held) repriced(by *Version, own, zone int) bool {
	if h == nil {
		return false
	}
	if h.by == by {
		own = h.zone
	}
	h.by, h.zone = by, zone
	return zone != own
}

// heldFor is how long a hold lasts at least without a report, in seconds.
const heldFor = 120

// free is what a session may use of a balance: all but what others hold.
func (c *course) free(b *purse, session journal.SessionKey, at int64) int64 {
	n := b.value
	for key, h := range c.holds {
		if key != session && at < h.until {
			n -= h.parts[b.id]
		}
	}
	return max(n, 0)
}

// captured takes what was paid out of what the session holds.
func (c *course) captured(session journal.SessionKey, paid charging.Payment) {
	if h := c.holds[session]; h != nil && paid.Amount > 0 {
		h.parts[paid.Bucket] -= min(h.parts[paid.Bucket], paid.Amount)
	}
}

// reserve is what a login holds.
func (c *course) reserve(x *Used, p *piece, at int64) {
	c.giveAll(x.Entry.Subscription, p.by, at)
	s := &stood{by: p.by}
	s.at.Context = rating.Context{Component: p.component, Zone: p.zone, Start: at}
	c.hold(x, p, s, rating.Use{}, at)
}

// hold keeps a session's hold ahead of its usage after a report, or ends it with its last one.
func (c *course) hold(x *Used, p *piece, s *stood, u rating.Use, at int64) {
	e := x.Entry
	p, s = c.ahead(x, p, s, at)
	v := p.by
	component := &v.Usage[p.component]
	if !component.Priced() && !v.Stops(component) || len(v.Allowances)+len(c.Wrong.Allowances)+len(c.Right.Allowances) == 0 {
		return
	}
	if n := len(p.uses); e.Usage.TerminateCause != 0 && n > 0 && u.From == p.uses[n-1].From && u.To == p.uses[n-1].To {
		delete(c.holds, e.Session)
		return
	}
	h := c.holds[e.Session]
	if h == nil || at >= h.until {
		h = &held{parts: map[string]int64{}}
		c.holds[e.Session] = h
	}
	if h.unit != component.Unit {
		h.unit, h.limit = component.Unit, 0
	}
	h.used += u.Quantity
	quota, lapsed := v.QuotaOf(component), h.until == 0
	h.until = at + max(v.Reservation.TTLSeconds, heldFor)
	if h.over || !lapsed && !s.anew && h.limit-h.used >= (quota+1)/2 {
		return
	}
	trial, quantity := s.at.Clone(), quota
	if s.owed { // what comes behind the step is to be paid
		quantity += trial.State.Ahead()
	}
	c.fill(e, v, at)
	if c.wallet.Promotions = nil; p.asks {
		c.wallet.Promotions, _ = c.promised(x, p, &trial, at, at)
	}
	if err := charging.Debit(v.Plan, &trial, c.wallet.Clone(), rating.Use{Quantity: quantity, From: at, To: at}, charging.Part, &c.r); err != nil {
		return
	}
	clear(h.parts)
	for _, y := range c.r.Payments {
		if y.Peak > 0 {
			h.parts[y.Bucket] = min(y.Peak, c.free(c.paidBy(y.Bucket), e.Session, at))
		}
	}
	more := c.r.Paid
	if paid := !s.owed && s.at.State.Prepaid() || c.r.Unpaid == 0 && s.at.State.Charged > 0; !paid && len(h.parts) == 0 && c.r.Cost >= 0 && c.r.Gave() <= money.Amount(len(c.r.Off)) {
		more = unpriced(c.r.Slices)
	}
	if h.over = more == 0; !h.over {
		h.limit = max(h.limit, h.used+more)
	}
}

// ahead is by what a session goes on: its first report after the right version came into force is
// charged by the wrong one, and holds by the right one.
func (c *course) ahead(x *Used, p *piece, s *stood, at int64) (*piece, *stood) {
	k := c.Right.Plan.Component(p.by.Plan.Name(p.component))
	if p.by != c.Wrong || c.Wrong.Grandfathered || c.Right.Version != c.Wrong.Version+1 || at < c.Right.ValidFrom || k < 0 {
		return p, s
	}
	c.giveAll(x.Entry.Subscription, c.Right, at)
	piece, next := *p, &stood{by: s.by, at: s.at.Clone(), owed: s.owed, anew: s.anew}
	piece.by, piece.component = c.Right, k
	next.follow(c.Right, k)
	next.at.Context.Component = k
	next.at.Context.Zone, _ = c.Right.Plan.Zone(k, x.Entry.Usage.CalledStation)
	return &piece, next
}

// unpriced is how much of what was rated has no price.
func unpriced(slices []rating.Priced) (n int64) {
	for i := range slices {
		if x := &slices[i]; x.Price.Amount == 0 || x.Capped || x.Kind == rating.KindFree {
			n += x.Quantity
		}
	}
	return n
}
