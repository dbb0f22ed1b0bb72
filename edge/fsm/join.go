package fsm

import (
	"cmp"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
)

// An accounting session joins an earlier session of its line only on evidence, and only before it has been charged.
// A Start rarely has that evidence. It opens a session, which is given up when its first usage shows what it is.

const (
	leastLead    = 2    // seconds of session time that a new accounting session must have brought along
	recentClosed = 4    // closed sessions of a subscription that a new one may continue
	mostAwaited  = 7200 // seconds for which a stopped session waits for the first report of its successor
)

// closedSessions are the closed sessions of each subscription that are still whole, by start. It is not part of the dump.
type closedSessions map[string][]*Session

func byStart(a, b *Session) int { return cmp.Or(cmp.Compare(a.Key.Start, b.Key.Start), byKey(a, b)) }

func (x closedSessions) add(sess *Session) {
	if sess.Subscription != "" && sess.Key.NAS != eventsNAS {
		list := x[sess.Subscription]
		i, _ := slices.BinarySearchFunc(list, sess, byStart)
		x[sess.Subscription] = slices.Insert(list, i, sess)
	}
}

func (x closedSessions) remove(sess *Session) {
	list := x[sess.Subscription]
	switch i, found := slices.BinarySearchFunc(list, sess, byStart); {
	case !found:
	case len(list) == 1:
		delete(x, sess.Subscription)
	case i == 0:
		list[0], x[sess.Subscription] = nil, list[1:]
	default:
		x[sess.Subscription] = slices.Delete(list, i, i+1)
	}
}

// awaitsSuccessor is the seconds for which a stopped session stays whole, so that a successor can still join it.
func (s *State) awaitsSuccessor(sess *Session) int64 {
	if s.Level < command.LevelLines || sess.CallingStation == "" {
		return 0
	}
	return min(longestGap(s.interimOf(sess))+session.StartTolerance, mostAwaited)
}

// unused reports whether a session has counted nothing, and may still do so.
func (sess *Session) unused() bool {
	return !sess.Final && sess.Uncut == 0 && sess.Cuts == 0 && sess.details != nil && sess.legs() == nil && sess.details.via == ""
}

// families is a set of kinds of address.
type families uint8

const (
	familyIPv4 families = 1 << iota
	familyIPv6
	familyDelegated
)

func familiesOf(address string, a *command.Attributes) (f families) {
	if address != "" && !strings.Contains(address, ":") {
		f |= familyIPv4
	}
	if a.FramedIPv6 != "" || a.FramedPrefix != "" {
		f |= familyIPv6
	}
	if a.DelegatedPrefix != "" {
		f |= familyDelegated
	}
	return f
}

func (f families) onlyIPv6() bool { return f != 0 && f&familyIPv4 == 0 }

// otherStack reports whether two legs can be the parts of one dual-stack line.
func otherStack(a, b *leg) bool {
	x, y := familiesOf(a.address, &a.sent.Attributes), familiesOf(b.address, &b.sent.Attributes)
	return x&y == 0 && (x.onlyIPv6() || y.onlyIPv6()) || a.ppp && !b.ppp && y.onlyIPv6() || b.ppp && !a.ppp && x.onlyIPv6()
}

// sameMAC reports whether two Calling-Station-Ids name one device for certain. Many devices may share an IP address.
func sameMAC(a, b string) bool {
	x, ok := bareMAC(a)
	return ok && (a == b || x == stationKey(b))
}

// newcomer is an accounting session that has not been charged yet.
type newcomer struct {
	leg
	c     *command.Accounting
	r     session.Report // its seconds are those of a Start too
	own   *Session       // that its Start has opened, or nil
	login *Reservation   // that it follows, if it has no session
}

// joinLine makes a request that is of no session, or of an unused one, a leg of an earlier session of its line.
func (s *State) joinLine(sub *Subscription, own *Session, login *Reservation, c *command.Accounting, r session.Report) (command.Result, bool) {
	if s.Level < command.LevelLines || sub == nil || c.Called != "" {
		return command.Result{}, false
	}
	open, closed := sub.open(), s.closed[sub.ID]
	if len(closed) == 0 && (len(open) == 0 || len(open) == 1 && open[0] == own) {
		return command.Result{}, false
	}
	if r.Seconds = c.Seconds; c.Status == command.Start {
		r.Seconds = max(c.Seconds, 0)
	}
	n := newcomer{c: c, r: r, own: own}
	if expects(login, c) {
		n.login = login
	}
	candidates := slices.DeleteFunc(slices.Concat(closed[max(len(closed)-recentClosed, 0):], open),
		func(sess *Session) bool { return !s.mayJoin(sub, sess, &n) })
	if len(candidates) == 0 {
		return command.Result{}, false
	}
	s.describe(&n)
	for _, try := range [...]func(*Session, *newcomer) *leg{s.asSuccessor, s.asOtherStack} {
		for _, sess := range slices.Backward(candidates) {
			if l := try(sess, &n); l != nil {
				s.takeIn(sess, &n)
				return s.reportLeg(sess, l, c, r, true), true
			}
		}
	}
	s.noteLateStart(&n, candidates)
	return command.Result{}, false
}

// mayJoin compares what costs nothing: service, garden and device.
func (s *State) mayJoin(sub *Subscription, sess *Session, n *newcomer) bool {
	c := n.c
	if sess == n.own || sess.details == nil || !sess.details.Known || sess.details.via != "" || sess.Called != "" ||
		sess.Key.ID != c.SessionID && sess.legs() == nil && !sameMAC(c.CallingStation, sess.CallingStation) && !placeOf(c).sameLine(sess.place()) {
		return false
	}
	if n.own != nil && n.own.walled() != sess.walled() || n.login != nil && isGardenKey(n.login.Key) != sess.walled() {
		return false
	}
	o := s.inForce(sub, s.seconds()).of(s.nas[c.NAS].gives(c.Called))
	return o != nil && !o.zoned && o.same(sess.Service) && !s.beforeCutOver(sess)
}

// describe fills in a newcomer's leg from its request and its session.
func (s *State) describe(n *newcomer) {
	n.leg = leg{key: journal.SessionKey{NAS: s.nas[n.c.NAS].ID, ID: strings.Clone(n.c.SessionID), Start: n.r.Start()}, start: n.r.Start(), began: n.r.Event}
	if n.own != nil {
		was := n.own.allLegs()[0]
		n.began, n.ppp, n.sent, n.line, n.address = n.own.Key.Start, was.ppp, was.sent, was.line, was.address
		if abs(n.r.Event-s.arrived(n.c)) > clockTolerance {
			n.began = was.began
		}
	}
	s.keepLeg(&n.leg, n.c)
}

// asSuccessor adds a newcomer to a session if it has taken over from one of its legs.
func (s *State) asSuccessor(sess *Session, n *newcomer) *leg {
	legs := sess.allLegs()
	for _, old := range slices.Backward(legs) {
		if !otherStack(old, &n.leg) && s.succeeds(sess, legs, old, n) {
			n.ppp = n.ppp || old.ppp
			return s.addLeg(sess, legs, n.leg)
		}
	}
	return nil
}

// asOtherStack adds a newcomer to a session if it runs beside one of its legs. It replaces an IPv6 leg whose Stop was
// lost. If the Stop of an IPv4 leg was lost, the whole line has reconnected.
func (s *State) asOtherStack(sess *Session, n *newcomer) *leg {
	legs := sess.allLegs()
	replaced := func(old *leg) bool { return !old.ended && !otherStack(old, &n.leg) }
	if !familiesOf(n.address, &n.sent.Attributes).onlyIPv6() && slices.ContainsFunc(legs, replaced) {
		return nil
	}
	for _, other := range carriers(legs) {
		if s.accompanies(sess, other, n) {
			s.beforeSession(sess)
			for _, old := range legs {
				old.ended = old.ended || replaced(old)
			}
			n.offset, n.counter = other.offset+n.start-other.start, newCounter(legs)
			return s.addLeg(sess, legs, n.leg)
		}
	}
	return nil
}

func newCounter(legs []*leg) uint64 {
	return slices.MaxFunc(legs, func(a, b *leg) int { return cmp.Compare(a.counter, b.counter) }).counter + 1
}

// accompanies reports whether a newcomer is the other stack of a leg's line.
func (s *State) accompanies(sess *Session, other *leg, n *newcomer) bool {
	here, there := n.place(), other.place()
	end := other.start + other.meter.Seconds - other.offset
	switch {
	case !otherStack(other, &n.leg), !here.beside(there), !sameMAC(here.station, there.station) && !here.sameLine(there):
		return false
	case n.start < end && n.r.Event >= other.start: // both have run at once
		return !other.ended || n.r.Event <= end+session.StartTolerance
	}
	return !other.ended && !s.forgotten(sess) && abs(n.start-end) <= silence(s.interimOf(sess))
}

// sameClient reports whether two legs have the same station or address.
func (l *leg) sameClient(o *leg) bool {
	return sameStation(l.station, o.station) || l.address != "" && l.address == o.address
}

// succeeds reports whether a newcomer has taken over from a leg, and gives it that leg's time and counters as far as it
// carries them on.
func (s *State) succeeds(sess *Session, legs []*leg, old *leg, n *newcomer) bool {
	sameID := old.key.ID == n.key.ID
	switch {
	case sameID && (n.sameClient(old) || !otherStation(n.station, old.station) && !differ(n.address, old.address)):
		if n.own == nil && old.key.NAS == n.key.NAS && !otherNAS(&n.sent.Attributes, &old.sent.Attributes) {
			return false // the NAS has given the id again
		}
	case !sameMAC(n.station, old.station):
		return false
	case n.ppp && !old.ended && sess.Open && n.place().beside(old.place()): // a second link of multilink PPP
		return false
	}
	switch seconds := old.offset + n.r.Seconds; {
	case s.carriesTime(sess, old, n, sameID):
		n.offset = old.offset
		if !hasCounted(n.r, old.meter) && seconds > old.meter.Seconds && n.c.Status != command.Start { // its counters restarted at zero
			s.beforeSession(sess)
			old.ended, n.counter = true, newCounter(legs)
			return true
		}
	case s.carriesOctets(sess, old, n):
		began := s.arrived(n.c) - max(n.r.Seconds, 0)
		n.offset = max(began-sess.Key.Start, old.meter.Seconds-max(n.r.Seconds, 0))
	default:
		return false
	}
	n.counter, n.meter = old.counter, old.meter
	return true
}

// carriesTime reports whether a newcomer's Acct-Session-Time includes that of a leg.
func (s *State) carriesTime(sess *Session, old *leg, n *newcomer, sameID bool) bool {
	if n.r.Seconds <= 0 || !sameID && !timeIsEvidence(sess, old, n) {
		return false
	}
	had := old.meter.Seconds - old.offset
	heard := min(sess.Key.Start+old.meter.Seconds, sess.Seen)
	event, since := n.r.Event, heard
	switch {
	case n.c.Status == command.Start:
		event, since = s.arrived(n.c), s.arrived(n.c)
	case abs(n.start-old.start) <= leastLead && (sameID && n.sameClient(old) || n.own == nil && n.login == nil && (had > 0 || !n.place().beside(old.place()))):
		return true // whichever reports first
	case n.own != nil:
		if since = n.own.Key.Start; abs(event-since-(s.arrived(n.c)-n.own.Seen)) > clockTolerance { // its dates were corrected
			event, since = s.arrived(n.c), n.own.Seen
		}
		since -= s.startDelay(n.c)
	case sameID && session.SameStart(n.start, old.start):
		return true
	case had <= 0:
		return false
	case n.login != nil:
		event, since = s.arrived(n.c), s.madeAt(n.login)
	case abs(event-s.arrived(n.c)) > clockTolerance || sameID:
		event = s.arrived(n.c)
	}
	lead, gap := n.r.Seconds-(event-since), max(since-heard, 0) // lead is its session time when it began at the latest
	switch {
	case lead < leastLead, event < since && n.own == nil, lead > had+gap+clockTolerance && !sameID:
		return false
	case abs(n.start-old.start) <= min(lead/2, session.StartTolerance) && (n.own != nil || sameID):
		return true
	}
	due := had
	if !old.ended { // its time has run on since its last report
		due += gap
	}
	return n.r.Seconds >= had && lead >= due-min(due/2, session.StartTolerance) && (!old.ended || gap <= session.StartTolerance)
}

// timeIsEvidence reports whether Acct-Session-Time can show that a new id continues a leg. At the same NAS only a Start
// shows when the id began. And a NAS that counts more time than has passed proves nothing by doing so again, unless the
// device has moved without a login.
func timeIsEvidence(sess *Session, old *leg, n *newcomer) bool {
	moved := !n.place().beside(old.place())
	if n.own == nil && n.c.Status != command.Start && !moved {
		return false
	}
	had := old.meter.Seconds - old.offset
	passed := max(sess.Seen, n.began) - sess.Key.Start - old.offset
	return had <= passed+passed/10+leastLead+1 || moved && n.login == nil && (n.own == nil || n.own.ReserveKey == "")
}

// carriesOctets reports whether a newcomer's counters include those of a leg although its time restarted. Either its
// Start has them, or it had no login and they are more than the line can carry unless the leg's are taken off.
func (s *State) carriesOctets(sess *Session, old *leg, n *newcomer) bool {
	m, r := old.meter, n.r
	began := s.arrived(n.c) - max(r.Seconds, 0)
	if m.In|m.Out == 0 || !covers(session.Meter{In: r.In, Out: r.Out}, session.Report{In: m.In, Out: m.Out}) ||
		old.ended && began-sess.Seen > session.StartTolerance {
		return false
	}
	if n.c.Status == command.Start {
		return true
	}
	speed, seconds := s.speed(sess), uint64(r.Seconds+session.StartTolerance)
	if n.own == nil || n.own.ReserveKey != "" || r.Seconds <= 0 || speed.In == 0 || speed.Out == 0 {
		return false
	}
	unreported := seconds + uint64(max(began-sess.Seen, 0))
	return (r.In/seconds > speed.In || r.Out/seconds > speed.Out) && (r.In-m.In)/unreported <= speed.In && (r.Out-m.Out)/unreported <= speed.Out
}

// addLeg stores a leg. It takes the place of one with its name and counter, as behind a wireless controller.
func (s *State) addLeg(sess *Session, legs []*leg, l leg) *leg {
	s.beforeSession(sess)
	s.legs.remove(sess)
	same := slices.IndexFunc(legs, func(o *leg) bool {
		return o.key.NAS == l.key.NAS && o.key.ID == l.key.ID && o.offset == l.offset && o.counter == l.counter
	})
	if same >= 0 {
		l.key = legs[same].key
		legs[same] = &l
	} else {
		legs = append(legs, &l)
	}
	if len(legs) > mostLegs {
		i := 1 + max(slices.IndexFunc(legs[1:], func(o *leg) bool { return o.ended }), 0)
		if legs[i].key.ID != l.key.ID { // or the device could not come back to it
			s.buryLeg(sess, legs[i])
		}
		legs = slices.Delete(legs, i, i+1)
	}
	sess.unusual().legs = legs
	s.legs.add(sess)
	return &l
}

// takeIn gives up the session and the reservation of a newcomer. The session that it joins holds money for both.
func (s *State) takeIn(sess *Session, n *newcomer) {
	key := ""
	if n.login != nil {
		key = n.login.Key
		s.dropReservation(n.login)
	}
	if n.own != nil {
		key = n.own.ReserveKey
		if n.own.Open {
			s.close(n.own, causeLostService, true)
		}
		s.forget(n.own)
	}
	if key != "" && (sess.ReserveKey == "" || !sess.Open) { // pool addresses are held under it
		sess.ReserveKey = key
	}
	sess.details.login = line{}
}

// applyToLegs takes a request of a known leg, or the first usage of a session that turns out to be one.
func (s *State) applyToLegs(c *command.Accounting, r session.Report, located *Session) (command.Result, bool) {
	if len(s.legs) == 0 {
		return command.Result{}, false
	}
	sess, l := s.findLeg(c, r, located)
	if sess == nil {
		return command.Result{}, false
	}
	s.beforeSession(sess)
	if c.Status == command.Start {
		r.Seconds = max(c.Seconds, 0)
		return s.reportLeg(sess, l, c, r, false), true
	}
	for own := s.bySessionID.first(c.NAS, c.SessionID); own != nil; own = own.later {
		newer := l.offset+r.Seconds > l.meter.Seconds
		if newer && own != sess && own.Subscription == sess.Subscription && own.Open && own.unused() && sameStation(own.CallingStation, l.station) {
			s.takeIn(sess, &newcomer{own: own}) // the Start of a device that came back to this leg
			return s.reportLeg(sess, l, c, r, true), true
		}
	}
	return s.reportLeg(sess, l, c, r, false), true
}

// secondLogin reports whether a login is for the other stack of a running session: it asks for IPv6 beside IPv4, or it is not
// PPP and the session is.
func (s *State) secondLogin(sess *Session, o *version, c *command.Reserve) bool {
	if s.Level < command.LevelLines || sess.details == nil || !c.Details.Present {
		return false
	}
	addsIPv6 := familiesOf("", &c.Details.Attributes) != 0 && familiesOf(sess.FramedIP, &sess.details.Attributes) == familyIPv4
	if !addsIPv6 && (c.Details.PPP || !sess.details.ppp) {
		return false
	}
	return sameMAC(c.CallingStation, sess.CallingStation) && !sess.Disconnect && !s.silent(sess, o) && (!o.Metered() || sess.told() > sess.usedOf(o))
}

// mayGoOn reports whether a session that its own device replaces may be the very line that roams or adds a stack. It is
// sent a Disconnect only if it reports beside its successor.
func (s *State) mayGoOn(sess *Session, station string, ppp bool) bool {
	return s.Level >= command.LevelLines && sess.details != nil && (!ppp || !sess.details.ppp) && sameMAC(station, sess.CallingStation)
}

// hasAddress reports whether a session has reported one, without which its other stack is not recognised.
func (sess *Session) hasAddress() bool {
	return familiesOf(sess.FramedIP, &sess.details.Attributes) != 0
}
