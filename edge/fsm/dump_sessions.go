package fsm

import (
	"meridian/internal/pure/canon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func (s *State) appendSession(w *canon.Writer, k journal.SessionKey) {
	sess := s.sessions[k]
	k.Append(w)
	for _, v := range [...]string{sess.Login, sess.Subscription, sess.Account, sess.FramedIP, sess.CallingStation, sess.NASPort, sess.Offering, sess.ReserveKey} {
		w.String(v)
	}
	for _, v := range [...]bool{sess.Open, sess.Final, sess.Disconnect} {
		w.Bool(v)
	}
	appendMeter(w, sess.Meter)
	appendMeter(w, sess.CutMeter)
	journal.AppendState(w, sess.Rating)
	journal.AppendState(w, sess.CutBefore)
	journal.AppendSlices(w, sess.Slices)
	journal.AppendSlices(w, sess.Overruns)
	appendParts(w, sess.Pending)
	appendParts(w, sess.Hold)
	for _, v := range [...]uint32{sess.Cause, sess.Version, sess.Cuts} {
		w.Uvarint(uint64(v))
	}
	for _, v := range [...]int64{sess.Seen, sess.Uncut, sess.HoldUntil, sess.Limit, int64(sess.OverrunTotal), sess.wake} {
		w.Varint(v)
	}
	w.String(sess.profile)
	w.String(sess.Called)
	appendRated(w, sess.rated)
	w.String(sess.Service)
	var flags byte
	if sess.late {
		flags = sessionLate
	}
	if len(sess.timeline) > 0 {
		flags |= sessionTimeline
	}
	if sess.details != nil {
		flags |= sessionDetails
	}
	if sess.details != nil && sess.details.ppp {
		flags |= sessionPPP
	}
	if sess.rarely() != nil {
		flags |= sessionRare
	}
	if sess.credit != nil {
		flags |= sessionCredit
	}
	if sess.isDaily() {
		flags |= sessionDaily
	}
	var more byte
	if sess.gigawords {
		more |= sessionGigawords
	}
	if sess.remarks != nil {
		more |= sessionRemarks
	}
	if more == 0 {
		w.Byte(flags)
	} else {
		w.Byte(flags | sessionMore)
		w.Byte(more)
	}
	if sess.remarks != nil {
		sess.remarks.append(w)
	}
	if sess.isDaily() {
		w.Varint(sess.dailyHour)
	}
	if len(sess.timeline) > 0 {
		w.Bytes(sess.timeline)
	}
	if sess.details != nil {
		sess.details.append(w)
	}
	if x := sess.rarely(); x != nil {
		x.append(w)
	}
	if sess.credit != nil {
		sess.credit.append(w)
	}
}

// Flags at the end of a session. It is written alike in formats 7 to 9: the feature level may rise
// while a frozen state is dumped.
const (
	sessionLate     = 1 << iota
	sessionTimeline // follows
	sessionDetails  // follow
	sessionPPP
	sessionRare   // details follow
	sessionCredit // follows
	sessionDaily  // its hour follows
	sessionMore   // a second octet of flags follows
)

// The second octet.
const (
	sessionGigawords = 1 << iota
	sessionRemarks   // follow
)

// effectSent is set in the kind of an effect whose Sent and CallingStation follow. For the same reason as
// with sessions, a reservation marks that details follow in its own record: by the complement of its wake.
const effectSent = 0x80

func (sess *Session) readFlags(r *canon.Reader, t *texts) {
	flags := r.Byte()
	sess.late = flags&sessionLate != 0
	if flags&sessionMore != 0 {
		more := r.Byte()
		if sess.gigawords = more&sessionGigawords != 0; more == 0 || more >= sessionRemarks<<1 {
			r.Fail("further flags of session %s are %d", sess.Key, more)
		}
		if more&sessionRemarks != 0 {
			sess.remark().read(r)
		}
	}
	if flags&sessionDaily != 0 {
		if sess.dailyHour = r.Varint(); !sess.isDaily() {
			r.Fail("the daily record of session %s has no hour", sess.Key)
		}
	}
	if flags&sessionTimeline != 0 {
		sess.timeline = r.Bytes()
	}
	if flags&sessionDetails != 0 {
		sess.extra().read(r, t)
		sess.details.ppp = flags&sessionPPP != 0
	}
	if flags&sessionRare != 0 {
		sess.unusual().read(r, t)
	}
	if flags&sessionCredit != 0 {
		sess.credit = readCredit(r, t)
	}
	if flags&(sessionPPP|sessionRare) != 0 && flags&sessionDetails == 0 || flags&sessionTimeline != 0 && len(sess.timeline) == 0 {
		r.Fail("flags of session %s are %d, with a timeline of %d octets", sess.Key, flags, len(sess.timeline))
	}
}

// readOwner reads a session's login, subscription and account: the texts that its
// subscription has, where it has the same.
func (s *State) readOwner(r *canon.Reader, sess *Session) {
	login, id, account := r.View(), r.View(), r.View()
	sub := s.subscriptions.get(string(id))
	if sub == nil {
		sess.Login, sess.Subscription, sess.Account = string(login), string(id), string(account)
		return
	}
	sess.Login, sess.Subscription, sess.Account = sub.Login, sub.ID, sub.Account
	if sub.Login != string(login) {
		sess.Login = string(login)
	}
	if sub.Account != string(account) {
		sess.Account = string(account)
	}
}

func (s *State) appendReservation(w *canon.Writer, key string) {
	x := s.reservations[key]
	for _, v := range [...]string{x.Key, x.NAS, x.SessionID, x.CallingStation, x.NASPort, x.Subscription, x.Called} {
		w.String(v)
	}
	w.String(x.Service)
	appendParts(w, x.Hold)
	w.Varint(x.Until)
	w.Varint(x.Limit)
	if x.details == nil {
		w.Varint(x.wake)
		return
	}
	w.Varint(^x.wake)
	x.details.append(w)
}

func (s *State) loadSessions(r *canon.Reader, t *texts, format byte) {
	n := r.Count(30)
	s.sessions = make(map[journal.SessionKey]*Session, n)
	for ; n > 0; n-- {
		sess := &Session{Key: journal.ReadSessionKey(r)}
		s.readOwner(r, sess)
		sess.FramedIP, sess.CallingStation, sess.NASPort, sess.Offering, sess.ReserveKey = r.String(), r.String(), r.String(), t.read(r), r.String()
		for _, p := range [...]*bool{&sess.Open, &sess.Final, &sess.Disconnect} {
			*p = r.Bool()
		}
		sess.Meter, sess.CutMeter = readMeter(r), readMeter(r)
		sess.Rating, sess.CutBefore = journal.ReadState(r), journal.ReadState(r)
		sess.Slices = journal.ReadSlices(r)
		sess.Overruns = journal.ReadSlices(r)
		if format < 4 && len(sess.Overruns) == 1 && sess.Overruns[0].Amount == 0 { // it was there, empty
			sess.Overruns = nil
		}
		sess.Pending, sess.Hold = s.readParts(r), s.readParts(r)
		for i := range sess.Slices {
			sess.Slices[i].Rule = t.one(sess.Slices[i].Rule)
		}
		for _, p := range [...]*uint32{&sess.Cause, &sess.Version, &sess.Cuts} {
			*p = r.Uint32()
		}
		for _, p := range [...]*int64{&sess.Seen, &sess.Uncut, &sess.HoldUntil, &sess.Limit} {
			*p = r.Varint()
		}
		sess.OverrunTotal = money.Amount(r.Varint())
		wake := r.Varint()
		if format >= 4 {
			sess.profile, sess.Called = t.one(r.String()), r.String()
			sess.rated = readRated(r, t)
			if format >= 5 {
				sess.Service = t.read(r)
			}
			s.resolveZones(sess)
			if format >= 6 {
				sess.readFlags(r, t)
			}
		}
		if r.Err() != nil {
			return
		}
		s.share(sess)
		s.addSession(sess)
		if wake != 0 {
			if format < 5 && !sess.Open {
				wake = min(wake, sess.Seen+wholeAfterClose)
				if sess.Final {
					wake = min(wake, sess.Seen+wholeAfterStop)
				}
			}
			s.wakeSession(sess, wake)
		}
	}
	for n := r.Count(10); n > 0; n-- {
		x := &Reservation{}
		for _, p := range []*string{&x.Key, &x.NAS, &x.SessionID, &x.CallingStation, &x.NASPort, &x.Subscription} {
			*p = r.String()
		}
		if format >= 4 {
			x.Called = r.String()
		}
		if format >= 5 {
			x.Service = t.read(r)
		}
		x.Hold = s.readParts(r)
		x.Until, x.Limit = r.Varint(), r.Varint()
		wake := r.Varint()
		if wake < 0 && format >= 9 {
			wake, x.details = ^wake, readLoginDetails(r)
		}
		if r.Err() != nil {
			return
		}
		s.reservations[x.Key] = x
		s.pending.add(x)
		if sub := s.subscriptions.get(x.Subscription); sub != nil {
			sub.reserveFor(x)
		}
		s.wakeReservation(x, wake)
	}
}

func (s *State) appendEffect(w *canon.Writer, id uint64) {
	e := s.effects[id]
	w.Uvarint(e.ID)
	if e.Sent.Known {
		w.Byte(byte(e.Kind) | effectSent)
	} else {
		w.Byte(byte(e.Kind))
	}
	e.Session.Append(w)
	w.String(e.Login)
	w.String(e.FramedIP)
	w.Varint(e.Limit)
	w.Bool(e.Seconds)
	w.String(e.Profile)
	w.Varint(e.UpBps)
	w.Varint(e.DownBps)
	w.String(e.Garden)
	if e.Sent.Known {
		e.Sent.append(w)
		w.String(e.CallingStation)
	}
}

func (s *State) appendOrder(w *canon.Writer, id string) {
	o := s.waiting[id]
	for _, v := range [...]string{o.ID, o.Subscription, string(o.Action), o.Offering, o.Bucket, o.Reason, o.Payment} {
		w.String(v)
	}
	for _, v := range [...]int64{o.NotBefore, o.Expires, int64(o.IfVersion), int64(o.Amount), o.PlacedAt, o.wake} {
		w.Varint(v)
	}
	w.String(o.To)
}

func (s *State) loadQueues(r *canon.Reader, format byte) {
	for n := r.Count(9); n > 0; n-- {
		e := &Effect{ID: r.Uvarint(), Kind: EffectKind(r.Byte()), Session: journal.ReadSessionKey(r), Login: r.String(), FramedIP: r.String(), Limit: r.Varint(), Seconds: r.Bool()}
		if format >= 4 {
			e.Profile, e.UpBps, e.DownBps = r.String(), r.Varint(), r.Varint()
		}
		if format >= 6 {
			e.Garden = r.String()
		}
		if e.Kind&effectSent != 0 {
			e.Kind &^= effectSent
			e.Sent.read(r, &s.words)
			e.CallingStation = r.String()
		}
		s.lineUp(e)
	}
	for n := r.Count(1); n > 0; n-- {
		s.remember(r.String())
	}
	for n := r.Count(10); n > 0; n-- {
		o := order{Order: feed.Order{ID: r.String(), Subscription: r.String(), Action: feed.Action(r.String()), Offering: r.String(), Bucket: r.String(), Reason: r.String()}}
		if format >= 5 {
			o.Payment = r.String()
		}
		o.NotBefore, o.Expires = r.Varint(), r.Varint()
		o.IfVersion, o.Amount = uint64(r.Varint()), money.Amount(r.Varint())
		if o.wake = o.NotBefore; format >= 6 {
			o.PlacedAt, o.wake, o.To = r.Varint(), r.Varint(), r.String()
		}
		s.await(o)
	}
}
