package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// debitPrefix and a receipt are the id under which a debit is sold.
const debitPrefix = "cc/"

// refundWithin is the seconds for which a debit can be refunded: its session stays whole for so long.
const refundWithin = 3600

// eventsOf finds the first component that prices the events of a service, -1 if there is none.
func (v *version) eventsOf(service string) int {
	for i := range v.Usage {
		if u := &v.Usage[i]; u.Unit == tariff.Events && u.Of(v.Offering) == cmp.Or(service, v.Service) && !v.Aside(u.Name) {
			return i
		}
	}
	return -1
}

// debit sells events at region time. A client repeats a request within seconds, so the rules by which a new epoch or
// home refuses a sale that it cannot know hold for that time too.
func (s *State) debit(c *command.Credit) command.Result {
	g, receipt := &c.Groups[0], c.SessionID
	if c.Number != 0 {
		receipt = groupID(receipt, uint64(c.Number))
	}
	sub := s.creditSubscriber(c.Identities)
	e := &command.Event{ID: debitPrefix + receipt, Quantity: max(g.Want.Events, 1), Event: s.seconds(), Destination: c.Called}
	answer := command.Answer{Grants: []command.Grant{{ID: g.ID, Units: command.Units{Events: e.Quantity}}}, Receipt: receipt}
	res := command.Result{Code: command.Repeated}
	sess := s.bySessionID.first(eventsNAS, e.ID)
	switch {
	case !g.Want.OfEvents():
		return refusal(command.ReasonUnit)
	case sess == nil:
		if res = s.sellDebit(e, sub, s.serviceOf(c, g)); res.Code != command.OK && res.Code != command.Repeated {
			return res
		}
		sess = s.bySessionID.first(eventsNAS, e.ID)
	case sess.credit == nil || sub != nil && sub.ID != sess.Subscription:
		return command.Result{Code: command.OutOfOrder}
	default:
		if e.Subscription, e.Usage = sess.Subscription, sess.rated.parts[0].component; !sess.sells(s.normalisedEvent(e)) {
			return command.Result{Code: command.OutOfOrder}
		}
	}
	if sess != nil { // a tombstone has no price
		p := &sess.rated.parts[0]
		answer.Cost, answer.Currency = sess.credit.debit.cost, s.offeringVersion(sess.Offering, sess.Version).Currency
		answer.Grants[0].Events = p.tally.Quantity - p.tally.Base
	}
	res.Credit = answer.Encode()
	return res
}

// sellDebit completes and sells an event, and keeps who paid for it.
func (s *State) sellDebit(e *command.Event, sub *Subscription, service string) command.Result {
	if sub == nil {
		return refusal(command.ReasonUnknown)
	}
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return refusal(command.ReasonNoOffering)
	}
	i := o.eventsOf(service)
	if i < 0 {
		return refusal(command.ReasonService)
	}
	e.Subscription, e.Usage = sub.ID, o.Usage[i].Name
	res := s.applyEvent(e)
	if res.Code == command.Refused {
		return refusal(res.Reason)
	}
	if res.Code == command.OK {
		d := &debited{paid: slices.Clone(s.till.paid)}
		if s.Level >= command.LevelOneTime {
			d.free = s.till.free
		}
		for _, p := range d.paid {
			if s.bucket(p.bucket).Unit.IsMoney() {
				d.cost += money.Amount(p.amount)
			}
		}
		s.bySessionID.first(eventsNAS, e.ID).credit = &credit{debit: d}
	}
	return res
}

// notePaid keeps, until the next sale, what the subscriber's buckets have paid for this one.
func (s *State) notePaid(pending []verify.Part) {
	s.till.paid = s.till.paid[:0]
	for _, p := range pending {
		if p.Amount == 0 || feed.IsBudget(p.Bucket) {
			continue
		}
		x := paidPart{bucket: p.Bucket, amount: p.Amount}
		if b := s.bucket(p.Bucket); b.Made != nil {
			x.period = b.Made.From
		}
		s.till.paid = append(s.till.paid, x)
	}
}

// undoDebit returns to each bucket what it paid for a debit, once, and to its period the free units. A paid event still
// counts in the tiers. A sale that brought something, or whose payers a falling price may refund, cannot be undone.
func (s *State) undoDebit(c *command.Credit) command.Result {
	sess := s.bySessionID.first(eventsNAS, debitPrefix+cmp.Or(c.Receipt, c.SessionID))
	if sess == nil || sess.credit == nil {
		return refusal(command.ReasonNoDebit)
	}
	sub, o, d := s.subscriptionOf(sess), s.offeringVersion(sess.Offering, sess.Version), sess.credit.debit
	i, res := o.plan.Component(sess.rated.parts[0].component), command.Result{Code: command.Repeated}
	switch named := s.creditSubscriber(c.Identities); {
	case named != nil && named.ID != sess.Subscription:
		return refusal(command.ReasonNoDebit)
	case d.undone:
	case sub == nil || sub.Terminated || sub.Account != sess.Account || s.moves(sub.Account) || s.seconds() >= sess.Key.Start+refundWithin,
		len(o.brought(i)) > 0 || o.plan.Falls(i) || o.plan.Weighted(i) || len(sess.rated.parts) > 1:
		return refusal(command.ReasonNoDebit)
	default:
		s.writeUndone(sess, o, i)
		res.Code = command.OK
	}
	res.Credit = (&command.Answer{Cost: d.back, Currency: o.Currency}).Encode()
	return res
}

// writeUndone writes the second record of a sale and its refunds. An allowance whose period is over gets nothing.
func (s *State) writeUndone(sess *Session, o *version, component int) {
	s.beforeSession(sess)
	now, d, p := s.seconds(), sess.credit.debit, &sess.rated.parts[0]
	x := &rated{}
	for _, paid := range d.paid {
		b := s.bucket(paid.bucket)
		switch over := b.Expires != 0 && b.Expires <= now; {
		case over && !b.Unit.IsMoney():
			continue
		case lentBy(b) == "" && over:
			x.back = append(x.back, back{amount: paid.amount})
		case lentBy(b) == "" || !over && b.Made.From == paid.period:
			x.back = append(x.back, back{bucket: b, amount: paid.amount, unit: b.Unit})
		default:
			continue
		}
		if b.Unit.IsMoney() {
			d.back += money.Amount(paid.amount)
		}
	}
	d.undone, sess.Seen = true, now
	sess.Cuts++
	n := p.tally.Quantity - p.tally.Base
	base := journal.Entry{Account: sess.Account, Subscription: sess.Subscription, Session: sess.Key, Cut: sess.Cuts}
	e := base
	e.Kind, e.Detail, e.Quantity, e.Usage = journal.KindUsage, journal.DetailUndone, n, s.usageRecord(sess)
	e.Usage.From, e.Usage.To = now, now
	e.Usage.Parts = []journal.UsagePart{{
		Component: p.component, Zone: p.zoneName, Start: p.start, Period: p.period, Before: p.tally, Uses: []rating.Use{{Quantity: -n, From: now, To: now}},
		Slices: []journal.PaidSlice{{Rule: rating.Rule(o.Offering, &o.Usage[component]), Quantity: -n, Charged: -n, Amount: -d.back}},
	}}
	s.returnFree(sess, o, component, &e.Usage.Parts[0])
	s.emit(e)
	s.emitBack(x, o, base)
	s.freed(sess.Account)
}

// returnFree gives a period back the free units that a sale has used, and states that in the part of its refund.
func (s *State) returnFree(sess *Session, o *version, component int, part *journal.UsagePart) {
	sub := s.subscriptionOf(sess)
	count := sub.countedOf(o, part.Component)
	if count == nil || count.from != part.Period {
		return
	}
	v, units := s.offeringVersion(o.ID, count.version), min(sess.credit.debit.free, count.tally.Free)
	if units == 0 || v == nil || !o.plan.Same(component, v.plan) {
		return
	}
	s.beforeSubscription(sub)
	part.Before, part.Draws = count.tally, drawsOf(count.draws)
	count.tally = v.plan.Return(v.plan.Component(part.Component), count.tally, units)
	priced := &part.Slices[0]
	priced.Quantity, priced.Charged = priced.Quantity+units, priced.Charged+units
	part.Slices = append(part.Slices, journal.PaidSlice{Rule: priced.Rule, Kind: rating.KindFree, Quantity: -units})
}

// quote tells what some units of a service would cost now, and whether they could be paid. It changes nothing.
func (s *State) quote(c *command.Credit) command.Result {
	sub, o, reason := s.standing(s.creditSubscriber(c.Identities))
	if reason != command.ReasonNone {
		return refusal(reason)
	}
	view, g, now := s.previewing(), &c.Groups[0], s.seconds()
	x := sale{use: rating.Use{From: now, To: now}}
	service := s.serviceOf(c, g)
	i, v := o.eventsOf(service), o.of(service)
	answer := command.Answer{Currency: o.Currency, Enough: true}
	switch {
	case i >= 0 && g.Want.OfEvents() && (g.Want.Events > 0 || v == nil || len(v.meters) == 0):
		v, x.use.Quantity = o, min(max(g.Want.Events, 1), command.MaxEvents)
	case v == nil || g.Want.Events > 0:
		return refusal(command.ReasonService)
	case i >= 0 && len(v.meters) == 0:
		return refusal(command.ReasonUnit)
	case len(v.meters) == 0:
		return command.Result{Credit: answer.Encode()}
	default:
		want, _ := v.wanted(g, c.Called)
		i, x.use.Quantity = v.meters[0], min(max(want, 1), v.plan.Unit(v.meters[0]).Most(), mostCreditBytes)
	}
	zone, ok := v.plan.Zone(i, s.normalised(v, c.Called, i))
	if !ok {
		return refusal(command.ReasonDestination)
	}
	x.at.Context = rating.Context{Component: i, Zone: s.zoneAt(sub, v, i, zone, now), Start: now}
	view.stand(&x, sub, v)
	w, r := view.fill(sub, v, nil, nil), &view.till.result
	view.paying(w, sub, v, &x.at, now, nil)
	if err := charging.Debit(v.plan, &x.at, w, x.use, charging.Owe, r); err != nil {
		return refusal(command.ReasonMaximum)
	}
	answer.Cost, answer.Enough = r.Cost-r.Gave(), r.Unpaid == 0 && r.Overrun <= 0
	return command.Result{Credit: answer.Encode()}
}
