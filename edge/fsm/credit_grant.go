package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

const (
	freeGrantBytes  = 1 << 30 // of a service without a quota, if the client names no size
	mostCreditBytes = 1 << 40 // of one grant
	thresholdPart   = 5       // a client should report when a fifth of its grant remains
	abortAfter      = 5       // seconds that a refused client has to end its session itself
)

// chargeGroup charges what a request reports of a group, and releases the hold of a group that wants no more.
func (s *State) chargeGroup(r *request, g *command.CreditGroup) (left unpaid) {
	sess := r.group(g.ID)
	if sess == nil && reportsUsage(g) {
		if sess = s.addGroup(r, g); sess == nil {
			s.quarantineCredit(r.Credit, g, s.subscriptionOf(r.head), "the session has too many groups")
		}
	}
	if sess == nil {
		return left
	}
	if d := s.plausible(sess, g, r.head.Key.Start); d == (session.Delta{}) {
		s.idle(sess, s.seconds())
	} else {
		from, m := sess.Meter.Event, &sess.Meter
		m.In, m.Out, m.Seconds, m.Event = m.In+d.In, m.Out+d.Out, m.Seconds+d.Seconds, max(from, s.seconds())
		s.nearVersions = s.versionsOf(sess.Offering)
		s.countNAS(s.nas[sess.Key.NAS], d)
		left = s.use(sess, from, d)
		s.look(sess)
	}
	if !g.Wants && r.Number == r.head.credit.head.number {
		s.endGrant(sess)
	}
	return left
}

// plausible is what is charged of a report. Time beyond both the grant and the clock is charged by the clock, and bytes
// that no line could have carried are not charged. A report may be overtaken, so all the uncharged time since the session began counts.
func (s *State) plausible(sess *Session, g *command.CreditGroup, began int64) session.Delta {
	x, passed := sess.credit, max(s.seconds()-max(sess.credit.reported, sess.Key.Start), 0)
	d := session.Delta{In: g.In, Out: g.Out, Seconds: g.Seconds}
	if d.Seconds > max(passed, x.granted.Seconds, s.seconds()-began-sess.Meter.Seconds)+session.StartTolerance {
		d.Seconds = passed
	}
	if s.wildCredit(sess, d, passed) || max(sess.Meter.In+d.In, sess.Meter.Out+d.Out) > session.MaxOctets {
		d.In, d.Out = 0, 0
	}
	x.reported = s.seconds()
	if s.Level >= command.LevelPlausible {
		s.refuse(sess, sess.Meter, session.Delta{In: g.In - d.In, Out: g.Out - d.Out, Seconds: g.Seconds - d.Seconds})
	} else if d.Seconds != g.Seconds || d.In != g.In || d.Out != g.Out {
		s.Anomalies++
		s.emit(journal.Entry{
			Kind: journal.KindQuarantine, Account: sess.Account, Subscription: sess.Subscription, Session: sess.Key,
			Detail: fmt.Sprintf("implausible report of %d s, %d bytes up and %d down after %d s", g.Seconds, g.In, g.Out, passed),
			Usage:  &journal.UsageRecord{From: sess.Meter.Event, To: sess.Meter.Event, Service: sess.Service},
		})
	}
	return d
}

// endGrant ends a group's grant.
func (s *State) endGrant(sess *Session) {
	x := sess.credit
	x.granted, x.validUntil, x.short = command.Units{}, 0, false
	if len(sess.Hold) > 0 {
		s.releaseHold(&sess.Hold, sess.Account)
	}
}

// hasGrant reports whether the client may still be using a group's grant.
func (s *State) hasGrant(sess *Session) bool {
	return sess.credit.validUntil+session.StartTolerance >= s.seconds()
}

// takesSlot reports whether a session counts towards the session limit. A credit-control session has one slot in each
// of its services, until it is refused or falls silent.
func (s *State) takesSlot(sess *Session) bool {
	x := sess.credit
	return x == nil || x.slot && s.seconds() <= x.slotUntil
}

// creditStanding finds the offering by which a running session is granted more, or why it is not.
func (s *State) creditStanding(head *Session) (*Subscription, *version, command.Reason) {
	sub, o, reason := s.standing(s.subscriptionOf(head))
	if reason == command.ReasonBacklog { // that refuses new sessions only
		if o, reason = s.inForce(sub, s.seconds()), command.ReasonNone; o == nil {
			reason = command.ReasonNoOffering
		}
	}
	if reason == command.ReasonNone && head.credit.head.aborted {
		reason = command.ReasonAborted
	}
	return sub, o, reason
}

// grantGroups answers the groups of a request. The whole request is refused if the session has no grant left.
func (s *State) grantGroups(r *request, short []uint64) command.Result {
	sub, o, barred := s.creditStanding(r.head)
	var room [4]command.Grant
	grants, why, slotUntil := room[:0], barred, int64(0)
	for i := range r.Groups {
		g := &r.Groups[i]
		grant := command.Grant{ID: g.ID}
		switch {
		case !g.Wants:
		case barred != command.ReasonNone:
			grant.Reason = barred
		case slices.Contains(short, g.ID):
			grant.Reason = command.ReasonNoBalance
		default:
			grant = s.grantGroup(r, sub, o, g)
		}
		if sess := r.group(g.ID); sess != nil && grant.Reason != command.ReasonNone {
			s.endGrant(sess)
			sess.credit.short = grant.Reason == command.ReasonNoBalance
		}
		if grant.Validity > 0 {
			slotUntil = max(slotUntil, s.seconds()+silence(grant.Validity))
		}
		grants, why = append(grants, grant), cmp.Or(why, grant.Reason)
	}
	res := command.Result{Credit: (&command.Answer{Grants: grants}).Encode()}
	if barred != command.ReasonNone || why != command.ReasonNone && !slices.ContainsFunc(r.groups, s.hasGrant) {
		res.Code, res.Reason = command.Refused, why
		r.head.credit.head.abortAt = s.seconds() + abortAfter
	}
	for _, sess := range r.groups {
		x := sess.credit
		x.slot, x.slotUntil = x.slot && res.Code == command.OK, max(x.slotUntil, slotUntil)
	}
	return res
}

// grantGroup holds what a group asks for, or as much of it as can be paid, and grants that.
func (s *State) grantGroup(r *request, sub *Subscription, o *version, g *command.CreditGroup) command.Grant {
	grant := command.Grant{ID: g.ID}
	sess, o, reason := s.admitGroup(r, sub, o, g)
	if grant.Reason = reason; reason != command.ReasonNone {
		return grant
	}
	validity := s.validity(o)
	want, timed := o.wanted(g, sess.Called)
	if r.Bearer.Present && !o.metersIn(tariff.Seconds) { // what a core asks for is often a constant
		want, timed = min(max(g.Want.Bytes, cmp.Or(o.quota, freeGrantBytes)), mostCreditBytes), false
	}
	if timed {
		want = min(cmp.Or(want, validity), validity)
	}
	units := want
	if o.Metered() {
		if units, grant.Reason = s.holdGroup(sess, sub, o, want); units == 0 {
			return grant
		}
	} else if len(sess.Hold) > 0 {
		s.releaseHold(&sess.Hold, sess.Account)
	}
	if timed {
		grant.Seconds = units
	} else {
		grant.Bytes = units
	}
	grant.Final = units < want && (!r.Bearer.Present || grant.Bytes <= smallGrant)
	if grant.Validity = validity; !grant.Final {
		grant.Threshold = units / thresholdPart
	}
	x := sess.credit
	x.granted, x.validUntil, x.short = grant.Units, s.seconds()+validity, units < want
	if !slices.ContainsFunc(r.groups, o.slotted) {
		x.slot, x.slotUntil = true, s.seconds()
	}
	return grant
}

func (v *version) slotted(sess *Session) bool { return sess.credit.slot && v.same(sess.Service) }

// admitGroup finds or opens the session of a group that wants a grant, and the version as its service has it.
func (s *State) admitGroup(r *request, sub *Subscription, o *version, g *command.CreditGroup) (*Session, *version, command.Reason) {
	sess := r.group(g.ID)
	service, called := s.serviceOf(r.Credit, g), cmp.Or(r.Called, r.head.Called)
	if sess != nil {
		service = sess.Service
	}
	if o = o.of(service); o == nil || s.noAccess(o, service) {
		return nil, nil, command.ReasonService
	}
	switch {
	case r.Bearer.Network != "":
		called = r.Bearer.Network
	case sess != nil:
		called = sess.Called
	case !r.Bearer.Present:
		called = s.number(o, called)
	}
	switch {
	case g.Want.Events > 0, len(o.meters) == 0 && o.serves != o.Service && o.eventsOf(o.serves) >= 0: // they would be free
		return nil, nil, command.ReasonUnit
	case !o.reaches(called):
		return nil, nil, command.ReasonDestination
	case s.bars(sub, o, called):
		return nil, nil, command.ReasonBarredZone
	case slices.ContainsFunc(r.groups, o.slotted):
	case s.open(sub, o) != command.ReasonNone, !s.affordsOthers(sub, o, called):
		return nil, nil, command.ReasonNoBalance
	case s.taken(sub, o) >= o.own.SessionLimit:
		return nil, nil, command.ReasonSessionLimit
	}
	if sess == nil {
		sess = s.addGroup(r, g)
	} else if sess.Called != called {
		sess = s.changeNetwork(r, g, sess)
	}
	if sess == nil {
		return nil, nil, command.ReasonMalformed
	}
	return sess, o, command.ReasonNone
}

// wanted is how many units of the service a group asks for, and whether they are seconds. Seconds may be 0.
func (v *version) wanted(g *command.CreditGroup, called string) (units int64, timed bool) {
	if v.metersIn(tariff.Seconds) || len(v.meters) == 0 && g.Want.Bytes == 0 && (g.Want.Seconds > 0 || called != "") {
		return cmp.Or(g.Want.Seconds, v.quota), true
	}
	return min(cmp.Or(g.Want.Bytes, v.quota, freeGrantBytes), mostCreditBytes), false
}

// validity is the seconds within which a client must report. It is the interim interval, on which the bound of overrun
// rests, and ends long before the hold and the session would.
func (s *State) validity(o *version) int64 {
	most := s.Policy.StaleAfter / 2
	if o.Metered() {
		most = min(most, max(o.Reservation.TTLSeconds, s.Policy.ReservationTTL)/2)
	}
	return max(min(cmp.Or(int64(o.own.InterimSeconds), most), most), 1)
}

// sized is a version whose quota is so many units. It is good until the next call.
func (s *State) sized(o *version, units int64) *version {
	s.till.sized = *o
	s.till.sized.quota = units
	return &s.till.sized
}

// holdGroup makes a group's hold what so many units cost, and returns how many it pays for.
func (s *State) holdGroup(sess *Session, sub *Subscription, o *version, want int64) (int64, command.Reason) {
	at, err := s.ahead(sess, sub, o)
	if err != nil {
		return 0, command.ReasonNoOffering
	}
	sess.HoldUntil = s.holdEnd(sess, o)
	o = s.sized(o, want)
	units := min(s.hold(sub, o, at, s.owes(sub, o, sess), &sess.Hold), want)
	switch {
	case units > 0:
		s.wantNext(sub, sess.Called, o, at, sess.Hold, units)
		return units, command.ReasonNone
	case s.till.result.Ended:
		return 0, command.ReasonMaximum
	}
	s.want(sub, sess.Called, o, at)
	return 0, command.ReasonNoBalance
}
