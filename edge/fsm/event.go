package fsm

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/verify"
)

const eventsNAS = journal.SoldNAS

// applyEvent sells events of a usage component: a message, a ticket, a partner's
// service. All of it is paid, or it is refused and nothing has changed. It becomes a
// session of one report, closed at once, which is remembered as long as any: the same
// id is charged once, and an event from before is refused.
func (s *State) applyEvent(c *command.Event) command.Result { return s.sellEvent(c, math.MaxInt64) }

// sellEvent is applyEvent for a buyer who has agreed to a price.
func (s *State) sellEvent(c *command.Event, maxPrice money.Amount) command.Result {
	refuse := func(r command.Reason) command.Result {
		return command.Result{Code: command.Refused, Reason: r}
	}
	c = s.normalisedEvent(c)
	if have := s.bySessionID.first(eventsNAS, c.ID); have != nil {
		if !have.sells(c) {
			return command.Result{Code: command.OutOfOrder}
		}
		return command.Result{Code: command.Repeated}
	}
	if res, sold := s.soldBefore(c); sold {
		return res
	}
	sub := s.subscriptions.get(c.Subscription)
	if sub == nil {
		return refuse(command.ReasonUnknown)
	}
	o, reason := s.mayBuy(sub, c)
	if reason != command.ReasonNone {
		return refuse(reason)
	}
	i, reason := o.sells(c)
	if reason != command.ReasonNone {
		return refuse(reason)
	}
	if s.Level >= command.LevelFlows && o.Usage[i].Bursts() { // the centre charges it
		return refuse(command.ReasonNoOffering)
	}
	zone, ok := o.plan.Zone(i, c.Destination)
	if !ok {
		return refuse(command.ReasonDestination)
	}
	if reason = s.open(sub, o.soldFor(i)); reason != command.ReasonNone {
		return refuse(reason)
	}
	if _, p := s.profile(sub, o.soldFor(i)); slices.Contains(p.BarZones, o.plan.ZoneName(i, zone)) {
		return refuse(command.ReasonBarredZone)
	}
	zone = s.zoneAt(sub, o, i, zone, c.Event)
	x := sale{at: charging.Session{Context: rating.Context{Component: i, Zone: zone, Start: c.Event}}, use: rating.Use{Quantity: c.Quantity, From: c.Event, To: c.Event}}
	s.endPeriods(sub, o, i, c.Event) // what they lack is due before, whether or not this is sold
	s.stand(&x, sub, o)
	x.weigh(o, c)
	for _, a := range o.brought(i) {
		if b := s.allowanceBucket(sub, a); b != nil && b.T > charging.MaxValue-a.Amount {
			return refuse(command.ReasonFull)
		}
	}
	r, w := &s.till.result, s.fill(sub, o, nil, nil)
	s.paying(w, sub, o, &x.at, c.Event, nil)
	switch err := charging.Debit(o.plan, &x.at, w, x.use, charging.Whole, r); {
	case errors.Is(err, charging.ErrMaximum), err == nil && r.Cost > maxPrice:
		return refuse(command.ReasonMaximum)
	case err != nil && o.plan.Weighted(i) && !errors.Is(err, charging.ErrInsufficient):
		return refuse(command.ReasonLevel)
	case err != nil:
		s.lack(s.usable(sub.Account, journal.Unit(o.Currency)), 1)
		return refuse(command.ReasonNoBalance)
	}
	sess := &Session{
		Key:   journal.SessionKey{NAS: eventsNAS, ID: c.ID, Start: c.Event},
		Login: sub.Login, Subscription: sub.ID, Account: sub.Account, Final: true, Seen: s.seconds(), Called: c.Destination,
		Offering: o.ID, Version: o.Version, Uncut: max(s.seconds(), 1),
	}
	sess.Meter.Event, sess.CutMeter.Event = c.Event, c.Event
	sess.rated = &rated{parts: make([]ratedPart, 1)}
	p := &sess.rated.parts[0]
	p.component, p.start, p.zone, p.zoneName = c.Usage, c.Event, zone, o.plan.ZoneName(i, zone)
	s.sold(&x, sub, sess)
	p.note(x.use, r.Slices, w, true)
	s.gave(sub, o, p, w.Promotions, r.Off)
	s.aside(sess, sub, o, 0, &x.at, r, w, x.use.From)
	s.addSession(sess)
	s.settleUse(sess, o, i, r)
	s.notePaid(sess.Pending)
	s.till.free = p.tally.Free - p.before.Free
	s.cut(sess)
	if sess.rated.freed {
		s.freed(sess.Account)
	}
	s.boost(sub, o, i, c.Quantity)
	s.bring(sub, o, i)
	s.look(sess)
	s.wakeSession(sess, s.nextSessionDue(sess))
	return command.Result{}
}

// mayBuy finds the offering that an event is sold by, or why it is not sold. What may
// have been sold in an epoch that has ended, or at the home before, is not sold again: its
// ids are not known here.
func (s *State) mayBuy(sub *Subscription, c *command.Event) (*version, command.Reason) {
	_, o, reason := s.standing(sub)
	now := s.seconds()
	switch {
	case reason != command.ReasonNone:
		return nil, reason
	case c.Event <= now-min(eventAge, s.Policy.TombstoneLife) || c.Event > now+clockAhead:
		return nil, command.ReasonEventTime
	case s.Since != 0 && c.Event <= s.Since+clockAhead:
		return nil, command.ReasonEventTime
	case sub.seldom().arrived != 0 && c.Event <= sub.seldom().arrived+clockAhead:
		return nil, command.ReasonEventTime
	case !s.roomForEvents():
		return nil, command.ReasonEventsFull
	}
	return o, command.ReasonNone
}

// sells finds the component that an event is of, or why it is not sold by the offering.
func (v *version) sells(c *command.Event) (component int, reason command.Reason) {
	i, most := v.plan.Component(c.Usage), int64(command.MaxEvents)
	if c.Parts {
		most = command.MaxParts
	}
	switch {
	case i < 0 || !v.Usage[i].Sold() || v.Aside(c.Usage) || c.Quantity == 0 || c.Quantity > most || c.Quantity < -most:
		return i, command.ReasonNoOffering
	case v.Usage[i].WeightScale == 0 && (c.Quantity < 0 || c.Weighed), c.Weight < 0, c.Weight > v.Usage[i].WeightScale:
		return i, command.ReasonWeight
	case c.Parts != (v.plan.Unit(i).Scale() > 1):
		return i, command.ReasonUnit
	case c.Quantity > 1 && !c.Parts && (v.Usage[i].Free.Events > 0 || len(v.brought(i)) > 0 || v.once(i)): // which of them is free is told by sales
		return i, command.ReasonOneByOne
	}
	return i, command.ReasonNone
}

// roomForEvents keeps a quarter of what is remembered for sessions: sales never make
// a session one that is not charged.
func (s *State) roomForEvents() bool {
	return s.remembered() < s.maxTombstones()-s.maxTombstones()/4
}

// sells tells whether this is the sale that is asked for.
func (sess *Session) sells(c *command.Event) bool {
	p := &sess.rated.parts[0]
	return sess.Subscription == c.Subscription && sess.Called == c.Destination && p.component == c.Usage && p.tally.Quantity-p.tally.Base == c.Quantity
}

// soldBefore finds a sale among the tombstones.
func (s *State) soldBefore(c *command.Event) (res command.Result, sold bool) {
	if s.tombs.live == 0 {
		return res, false
	}
	s.tombs.each(verify.TombstoneKey(eventsNAS, c.ID), func(t *tombstone) {
		res.Code, sold = command.OutOfOrder, true
		if t.octets == saleOf(c.Subscription, c.Destination, c.Usage, c.Quantity) {
			res.Code = command.Repeated
		}
	})
	return res, sold
}

// eventAge is how old an event may be when it is sold, seconds: it is sold at the price
// of now.
const eventAge = 3600

// clockAhead is how far ahead of region time an event may be dated, seconds.
const clockAhead = 300

// sold is how many events a record is of; of weighted units how many came, or went.
func (sess *Session) sold() (n int64) {
	if sess.Key.NAS != eventsNAS {
		return 0
	}
	for _, u := range sess.rated.parts[0].uses {
		n += u.Quantity
	}
	return max(n, -n)
}

// servedBy is the service that a record is of.
func (sess *Session) servedBy(o *version) string {
	if sess.Key.NAS != eventsNAS {
		return o.of(sess.Service).serves
	}
	return cmp.Or(o.plan.Service(o.plan.Component(sess.rated.parts[0].component)), o.Service)
}
