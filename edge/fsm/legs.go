package fsm

import (
	"cmp"
	"math"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// One line is one session, however many accounting sessions its NAS make of it. Each of those is a leg. Legs follow
// each other after a roam or a takeover, and run side by side on a dual-stack line. The session keeps the key of its
// first leg, and its meter is the sum of the legs' counters. join.go decides what is a leg.

// mostLegs bounds the legs of a session. Beyond it the oldest ended one is forgotten.
const mostLegs = 32

type leg struct {
	key    journal.SessionKey // by which its NAS knows it
	start  int64              // event time minus Acct-Session-Time, by the dates of its NAS
	began  int64              // date of its first request
	offset int64              // seconds of the session before its Acct-Session-Time was 0

	counter uint64        // legs that carry on each other's counters have the same
	meter   session.Meter // of that counter; its seconds are the session's

	ended, ppp bool
	sent       Sent
	line
	address string // as Session.FramedIP
}

// legs returns nil for a session that has only its own.
func (sess *Session) legs() []*leg {
	if x := sess.rarely(); x != nil {
		return x.legs
	}
	return nil
}

// allLegs is legs, with a description of its own leg for a session that has no others.
func (sess *Session) allLegs() []*leg {
	if legs := sess.legs(); legs != nil {
		return legs
	}
	start := sess.Key.Start + sess.skew()
	return []*leg{{
		key: sess.Key, start: start, began: start, meter: sess.Meter, ended: sess.Final, ppp: sess.details != nil && sess.details.ppp,
		sent: sess.Sent(), line: line{sess.CallingStation, sess.NASPort}, address: sess.FramedIP,
	}}
}

// nas is the NAS that carries the session now.
func (sess *Session) nas() string {
	if x := sess.rarely(); x != nil && x.nas != "" {
		return x.nas
	}
	return sess.Key.NAS
}

// hasID reports whether a running leg of the session has an Acct-Session-Id.
func (sess *Session) hasID(id string) bool {
	if sess.legs() == nil {
		return sess.Key.ID == id
	}
	return slices.ContainsFunc(sess.legs(), func(l *leg) bool { return l.key.ID == id && !l.ended })
}

func (l *leg) place() place { return place{nas: l.key.NAS, device: &l.sent.Attributes, line: l.line} }

// inside reports whether a leg runs over the PPP link of another, whose counters include its traffic.
func (l *leg) inside(legs []*leg) bool {
	return !l.ppp && slices.ContainsFunc(legs, func(o *leg) bool { return o.ppp && o.counter != l.counter })
}

// carriers returns the legs that keep a session online, or else the newest that did.
func carriers(legs []*leg) (list []*leg) {
	var last *leg
	for _, l := range legs {
		if l.inside(legs) {
			continue
		}
		if last = l; !l.ended {
			list = append(list, l)
		}
	}
	if list == nil {
		return []*leg{last}
	}
	return list
}

// carried reports whether a leg that has not ended still reports.
func (s *State) carried(sess *Session) bool {
	quiet := silence(s.interimOf(sess))
	return slices.ContainsFunc(carriers(sess.legs()), func(l *leg) bool { return !l.ended && sess.Meter.Seconds-l.meter.Seconds <= quiet })
}

// legName is how a NAS names a leg.
type legName struct{ nas, id string }

// legIndex finds the sessions that have legs, in the order of their keys. It is not part of the dump.
type legIndex map[legName][]*Session

func (x legIndex) add(sess *Session) {
	for _, l := range sess.legs() {
		name := legName{l.key.NAS, l.key.ID}
		if i, found := slices.BinarySearchFunc(x[name], sess, byKey); !found {
			x[name] = slices.Insert(x[name], i, sess)
		}
	}
}

func (x legIndex) remove(sess *Session) {
	for _, l := range sess.legs() {
		name := legName{l.key.NAS, l.key.ID}
		if x[name] = slices.DeleteFunc(x[name], func(o *Session) bool { return o == sess }); len(x[name]) == 0 {
			delete(x, name)
		}
	}
}

func byKey(a, b *Session) int { return compareSession(a.Key, b.Key) }

// sessionNamed finds a session by its own key or by that of a leg. The leg is nil if the session has no others.
func (s *State) sessionNamed(key journal.SessionKey) (*Session, *leg) {
	for _, sess := range s.legs[legName{key.NAS, key.ID}] {
		for _, l := range sess.legs() {
			if l.key == key {
				return sess, l
			}
		}
	}
	return s.sessions[key], nil
}

// findLeg finds the leg that a request is of. located is the session that the request's id and dates point to, or nil.
func (s *State) findLeg(c *command.Accounting, r session.Report, located *Session) (*Session, *leg) {
	for _, sess := range slices.Backward(s.legs[legName{c.NAS, c.SessionID}]) {
		for _, l := range slices.Backward(sess.legs()) {
			if l.hasSent(c, sess) && (l.dates(c, r) || (located == nil || located == sess) && s.counts(sess, l, c, r)) {
				return sess, l
			}
		}
	}
	return nil, nil
}

// hasSent reports whether a request has the leg's name and is of its subscriber and device.
func (l *leg) hasSent(c *command.Accounting, sess *Session) bool {
	if l.key.NAS != c.NAS || l.key.ID != c.SessionID || differ(c.Login, l.sent.UserName) && c.Login != sess.Login {
		return false
	}
	return sameStation(c.CallingStation, l.station) || placeOf(c).beside(l.place())
}

// dates reports whether a request began when the leg did.
func (l *leg) dates(c *command.Accounting, r session.Report) bool {
	if c.Status == command.Start {
		return r.Event >= l.start-session.StartTolerance && r.Event <= l.began+session.StartTolerance
	}
	return r.Seconds > 0 && session.SameStart(r.Start(), l.start)
}

// counts reports whether a request with other dates goes on with a leg's counters, or is an undated late copy.
func (s *State) counts(sess *Session, l *leg, c *command.Accounting, r session.Report) bool {
	seconds := l.offset + r.Seconds
	switch {
	case c.Status == command.Start:
		return false
	case covers(l.meter, r) && seconds <= l.meter.Seconds && !c.Details.Dated && !c.Details.HasDelay:
		return true
	}
	return !sess.Final && !s.forgotten(sess) && hasCounted(r, l.meter) && (r.Seconds <= 0 || seconds >= l.meter.Seconds)
}

// reportLeg adds what a leg has counted to its session. resumed says that the leg has just begun or come back.
func (s *State) reportLeg(sess *Session, l *leg, c *command.Accounting, r session.Report, resumed bool) command.Result {
	s.beforeSession(sess)
	legs := sess.legs()
	switch {
	case r.Seconds > 0 || c.Status == command.Start:
		r.Seconds += l.offset
	case l.ended:
		r.Seconds = l.meter.Seconds
	default:
		r.Seconds = sess.Meter.Seconds + max(s.arrived(c)-sess.Seen, 0)
	}
	r.Seconds = max(r.Seconds, 0)
	r.Event = sess.Key.Start + r.Seconds
	if !resumed {
		r = s.plausibleTime(sess, c, r)
	}
	if l.ended && r.Seconds > l.meter.Seconds && hasCounted(r, l.meter) && c.Status != command.Start { // the device has come back
		resumed = true
	}
	heard := sess.Key.Start + l.meter.Seconds
	overtaken := r.Seconds < l.meter.Seconds && s.Level >= command.LevelRouters
	d := s.advance(sess, &l.meter, l.counter, c, r)
	for _, o := range legs {
		if o.counter == l.counter {
			o.meter, o.ended = l.meter, o.ended || resumed
		}
	}
	l.ended = l.ended && !resumed || c.Status == command.Stop
	if !overtaken || resumed {
		s.keepLeg(l, c)
	}
	total := session.Report{Event: sess.Meter.Event, Seconds: sess.Meter.Seconds, In: sess.Meter.In, Out: sess.Meter.Out, Giga: true}
	if !l.inside(legs) {
		total.Event, total.Seconds, total.In, total.Out = r.Event, max(r.Seconds, total.Seconds), total.In+d.In, total.Out+d.Out
	}
	s.showLegs(sess)
	if x := sess.remarks; x != nil && x.Readdressed && !resumed { // another leg may have reported meanwhile
		x.Since = min(x.Since, heard)
	}
	if resumed && !l.ended && !l.inside(legs) {
		s.resumeLine(sess)
	}
	return s.report(sess, s.nas[sess.Key.NAS], s.asSession(sess, l, c), total)
}

// asSession is a leg's request as its session takes it: without the attributes, which showLegs has set, and a Stop only
// if nothing carries the line any more.
func (s *State) asSession(sess *Session, l *leg, c *command.Accounting) *command.Accounting {
	x := &command.Accounting{Meta: c.Meta, NAS: sess.Key.NAS, SessionID: sess.Key.ID, Status: command.Interim, Cause: c.Cause}
	x.Details = command.Details{Present: true, Delay: c.Details.Delay, RaisesVolume: sess.details.raisesVolume, RaisesTime: sess.details.raisesTime}
	if !l.ended && c.NAS == sess.nas() {
		x.Details.RaisesVolume, x.Details.RaisesTime = c.Details.RaisesVolume, c.Details.RaisesTime
		x.Details.InGarden, x.Details.NotInGarden = c.Details.InGarden, c.Details.NotInGarden
		x.Details.Routes, x.Details.Quirks = sess.withRoutes(c), c.Details.Quirks
	}
	if c.Status == command.Stop && !s.carried(sess) {
		x.Status = command.Stop
	}
	return x
}

func (s *State) keepLeg(l *leg, c *command.Accounting) {
	s.fillSent(&l.sent, c)
	if s.takesAddress(l.address, c) {
		fill(&l.address, c.FramedIP)
	}
	fill(&l.station, c.CallingStation)
	fill(&l.port, c.NASPort)
	l.ppp = l.ppp || c.Details.PPP
}

// showLegs gives a session the place of the leg that carries it, and the addresses of all that run.
func (s *State) showLegs(sess *Session) {
	main, d := carriers(sess.legs())[0], sess.details
	address := sess.FramedIP
	if s.flatVersion(sess) != nil || s.Level >= command.LevelRouters {
		defer s.noteLegAddresses(sess, address, d.Sent)
	}
	d.Sent, d.ppp, sess.FramedIP, sess.CallingStation, sess.NASPort = main.sent, main.ppp, main.address, main.station, main.port
	for _, l := range sess.legs() {
		if l.ended {
			continue
		}
		if familiesOf(l.address, &l.sent.Attributes)&familyIPv4 != 0 {
			sess.FramedIP = l.address
		}
		d.FramedIPv6, d.FramedPrefix = cmp.Or(d.FramedIPv6, l.sent.FramedIPv6), cmp.Or(d.FramedPrefix, l.sent.FramedPrefix)
		d.DelegatedPrefix = cmp.Or(d.DelegatedPrefix, l.sent.DelegatedPrefix)
	}
	sess.FramedIP = cmp.Or(sess.FramedIP, address)
	if sess.Open {
		s.unindexOpen(sess)
	}
	if d.rare.nas = main.key.NAS; sess.Open {
		s.indexOpen(sess)
	}
}

// resumeLine opens a session for a leg that has begun. A Disconnect that is still due is sent again, to that leg too.
func (s *State) resumeLine(sess *Session) {
	sess.Disconnect, sess.details.rebooted, sess.details.rare.acked = false, 0, 0
	if !sess.Open {
		s.afterwards(sess)
		sess.Final, sess.details.surplus = false, false
		s.reopen(sess)
		s.admitSession(sess)
	}
	if sess.details.rare.byStaff {
		s.disconnect(sess)
	}
}

// queueForLegs queues an effect for each leg that carries a session.
func (s *State) queueForLegs(sess *Session, e *Effect) (queued bool) {
	queued = true
	for _, l := range carriers(sess.legs()) {
		x := *e
		x.Session, x.Login, x.FramedIP, x.Sent, x.CallingStation = l.key, sess.Login, l.address, l.sent, l.station
		queued = s.queue(&x) && queued
	}
	return queued
}

// loseLeg ends a leg that its NAS does not know, and reports whether another carries the session.
func (s *State) loseLeg(sess *Session, l *leg) bool {
	s.beforeSession(sess)
	l.ended = true
	s.showLegs(sess)
	return s.carried(sess)
}

// buryLeg remembers a further name of a session, so that a late copy of its requests opens no new one.
func (s *State) buryLeg(sess *Session, l *leg) {
	t := tombstone{key: verify.TombstoneKey(l.key.NAS, l.key.ID), start: uint32(l.start), sale: true}
	t.setHour(forgottenBy(s.forgetAt(sess)))
	m := l.meter
	m.Seconds -= l.offset
	if l.start >= 0 && l.start <= math.MaxUint32 && s.tombs.get(t.key, t.start) == nil && t.count(m) {
		s.tombs.put(t)
	}
}

func (l *leg) append(w *canon.Writer) {
	l.key.Append(w)
	for _, v := range [...]int64{l.start, l.began, l.offset} {
		w.Varint(v)
	}
	w.Uvarint(l.counter)
	appendMeter(w, l.meter)
	w.Bool(l.ended)
	w.Bool(l.ppp)
	l.sent.append(w)
	for _, v := range [...]string{l.station, l.port, l.address} {
		w.String(v)
	}
}

func readLeg(r *canon.Reader, t *texts) *leg {
	l := &leg{key: journal.ReadSessionKey(r), start: r.Varint(), began: r.Varint(), offset: r.Varint(), counter: r.Uvarint()}
	l.meter, l.ended, l.ppp = readMeter(r), r.Bool(), r.Bool()
	l.sent.read(r, t)
	l.station, l.port, l.address = r.String(), r.String(), r.String()
	return l
}
