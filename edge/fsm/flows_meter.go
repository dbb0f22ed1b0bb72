package fsm

import (
	"fmt"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
)

// Flows are charged to meters. A meter is a Session of one subscription, NAS, class and local day, and of one address
// if that is fixed. It is rated and cut like any session, but it is in none of the indexes of who is online, holds
// nothing, and is forgotten when it is closed: batches are recognised by their numbers.

// meterMark is the ReserveKey of a meter.
const meterMark = "\x00flows\x00"

// causeIdle is the Acct-Terminate-Cause of a meter (RFC 2866 section 5.10).
const causeIdle = 4

const (
	flowsOvertake = 120 // seconds by which flows may be older than a meter's last, and still count at that one's time
	flowsAdjoin   = 300 // seconds up to which a gap between flows is part of their interval, if the time has no price
)

// meters indexes the meters by subscription, in the order of their keys. It is not part of the dump.
type meters struct {
	of map[string][]*Session
	n  int
}

func (sess *Session) ofFlows() bool { return sess.ReserveKey == meterMark }

func (s *State) addMeter(sess *Session) {
	list := s.meters.of[sess.Subscription]
	i, _ := slices.BinarySearchFunc(list, sess, byKey)
	s.meters.of[sess.Subscription] = slices.Insert(list, i, sess)
	s.meters.n++
	s.behind.add(sess.CutMeter.Event)
}

func (s *State) closeMeter(sess *Session) {
	s.beforeSession(sess)
	s.behind.drop(sess.CutMeter.Event)
	sess.Open, sess.Final, sess.Cause = false, true, causeIdle
	s.cut(sess)
	delete(s.sessions, sess.Key)
	s.meters.n--
	if list := slices.DeleteFunc(s.meters.of[sess.Subscription], func(o *Session) bool { return o == sess }); len(list) > 0 {
		s.meters.of[sess.Subscription] = list
	} else {
		delete(s.meters.of, sess.Subscription)
	}
}

// closeMeters closes those of a terminated subscription, or of all subscriptions of an account that moves.
func (s *State) closeMeters(sub *Subscription) {
	if s.meters.n == 0 {
		return
	}
	subs := []*Subscription{sub}
	if !sub.Terminated {
		subs = s.subscriptionsOf(sub.Account)
	}
	for _, x := range subs {
		for _, sess := range slices.Clone(s.meters.of[x.ID]) {
			s.closeMeter(sess)
		}
	}
}

// addressOf is the prefix of some flows, or their address without its length.
func addressOf(u *command.FlowUsage) string {
	if strings.Contains(u.Address, ":") {
		return strings.TrimSuffix(u.Address, "/128")
	}
	return strings.TrimSuffix(u.Address, "/32")
}

// meterFor finds or opens the meter of some flows.
func (s *State) meterFor(sub *Subscription, o *version, nas string, u *command.FlowUsage) *Session {
	address := ""
	if u.Fixed {
		address = addressOf(u)
	}
	day, _ := o.plan.Local(u.To)
	for _, sess := range s.meters.of[sub.ID] {
		if sess.Service == o.aside() && sess.Key.NAS == nas && sess.FramedIP == address && sess.Account == sub.Account {
			if began, _ := o.plan.Local(sess.Key.Start); began == day {
				return sess
			}
		}
	}
	sess := &Session{ // a meter writes an entry before it is forgotten, so the ledger's position makes its id unique
		Key:   journal.SessionKey{NAS: nas, ID: fmt.Sprintf("%s%s/%s/%d.%d", journal.FlowsPrefix, o.serves, sub.ID, s.Epoch, s.Seq), Start: u.To},
		Login: sub.Login, Subscription: sub.ID, Account: sub.Account, Service: o.aside(), FramedIP: address, Open: true, ReserveKey: meterMark,
	}
	for s.sessions[sess.Key] != nil { // of another address
		sess.Key.ID += "+"
	}
	sess.Meter.Event, sess.CutMeter.Event = u.To, u.To
	s.afterwards(sess)
	s.share(sess)
	s.addSession(sess)
	return sess
}

// chargeFlow charges flows at the time of their end, and disconnects a subscriber who cannot pay for more.
func (s *State) chargeFlow(sub *Subscription, o *version, nas string, u *command.FlowUsage) {
	sess := s.meterFor(sub, o, nas, u)
	s.beforeSession(sess)
	s.nearVersions = s.versionsOf(o.ID)
	from := s.meterFrom(sess, sub, o, u.To)
	m := &sess.Meter
	m.In, m.Out, m.Event, sess.Seen = m.In+u.Up, m.Out+u.Down, max(from, u.To), s.seconds()
	left := s.use(sess, from, session.Delta{In: u.Up, Out: u.Down})
	if s.cutsNow(sess) {
		s.cut(sess)
	}
	s.look(sess)
	s.wakeSession(sess, s.nextSessionDue(sess))
	if max(m.In, m.Out) > session.MaxOctets/2 {
		s.closeMeter(sess)
	}
	blocks := o.Metered() && !o.Usage[o.meters[0]].Priced() // an allowance ends it, and nothing overruns
	if left == (unpaid{}) && (!blocks || s.affordsFlows(sub, o)) {
		return
	}
	s.lack(s.usable(sub.Account, journal.Unit(o.Currency)), 1)
	for _, line := range sub.open() {
		if line.nas() == nas && s.isLine(line) && !line.walled() {
			s.disconnect(line)
		}
	}
}

// meterFrom brings a meter to the time from which flows that ended at an instant are rated. That is the instant itself,
// or the meter's own time where that is near and has the same prices, which keeps the record short.
func (s *State) meterFrom(sess *Session, sub *Subscription, o *version, at int64) int64 {
	last := sess.Meter.Event
	same := s.pricing(sess, sub, last).of(sess.Service) == o
	switch {
	case sess.Uncut == 0:
		s.redate(sess, at)
	case same && at <= last && last-at <= flowsOvertake, same && at > last && at-last <= flowsAdjoin && len(o.Windows) == 0:
	case at < last:
		s.cut(sess)
		s.redate(sess, at)
	default:
		s.idle(sess, at)
	}
	return sess.Meter.Event
}
