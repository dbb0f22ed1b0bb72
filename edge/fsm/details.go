package fsm

import (
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
)

// Sent is how a NAS itself named a session: the newest value of each attribute in its accounting.
type Sent struct {
	command.Attributes
	UserName string // may be absent, or differ from the login that is charged
	Known    bool   // false: the session has not reported since the region reached command.LevelIdentity
}

// details are what a session keeps from command.LevelIdentity on.
type details struct {
	Sent
	login  line   // of the Access-Request, whose attributes may differ from those of accounting
	parent string // Acct-Session-Id of the session of which this one may be a service
	via    string // Acct-Session-Id of the service that reports in place of this session

	skew     int64 // seconds by which the NAS's clock is ahead of the session's dates
	rebooted int64 // when its device sent Accounting-On or -Off, Unix seconds; 0 = it has not
	granted  int64 // limit that the NAS has, 0 = Session.Limit: see grant.go

	raisesVolume, raisesTime bool // as in command.Details
	surplus                  bool // it reported while the session limit left no room for it
	unreachable              bool // a Disconnect has failed since then
	ppp                      bool // as in command.Details

	rare *rareDetails
}

// rareDetails are what few sessions have, and none before command.LevelLines.
type rareDetails struct {
	legs []*leg // nil while the session has only its own
	nas  string // of the leg that carries it

	acked   int64 // region time at which the NAS acknowledged a Disconnect, 0 = none since the last was ignored
	ignored bool  // it has gone on after one
	byStaff bool  // staff have asked for its end
}

// rarely returns the session's rare details, or nil.
func (sess *Session) rarely() *rareDetails {
	if sess.details == nil {
		return nil
	}
	return sess.details.rare
}

// unusual returns them for writing.
func (sess *Session) unusual() *rareDetails {
	d := sess.extra()
	if d.rare == nil {
		d.rare = &rareDetails{}
	}
	return d.rare
}

func (x *rareDetails) append(w *canon.Writer) {
	w.Uvarint(uint64(len(x.legs)))
	for _, l := range x.legs {
		l.append(w)
	}
	w.String(x.nas)
	w.Varint(x.acked)
	w.Bool(x.ignored)
	w.Bool(x.byStaff)
}

func (x *rareDetails) read(r *canon.Reader, t *texts) {
	for n := r.Count(20); n > 0; n-- {
		x.legs = append(x.legs, readLeg(r, t))
	}
	x.nas, x.acked, x.ignored, x.byStaff = t.read(r), r.Varint(), r.Bool(), r.Bool()
}

// line is where a subscriber's device is attached.
type line struct{ station, port string }

// extra returns the session's details for writing.
func (sess *Session) extra() *details {
	if sess.details == nil {
		sess.details = &details{}
	}
	return sess.details
}

// Sent returns how the NAS named the session.
func (sess *Session) Sent() Sent {
	if sess.details == nil {
		return Sent{}
	}
	return sess.details.Sent
}

// keepSent stores the attributes of an accounting request. One that is absent keeps its value.
func (s *State) keepSent(sess *Session, c *command.Accounting) {
	if !c.Details.Present {
		return
	}
	d, from := sess.extra(), &c.Details
	d.raisesVolume, d.raisesTime, d.ppp = from.RaisesVolume, from.RaisesTime, d.ppp || from.PPP
	if c.Login == sess.Login && c.Login != "" {
		d.UserName = sess.Login
	}
	s.fillSent(&d.Sent, c)
}

func (s *State) fillSent(d *Sent, c *command.Accounting) {
	from := &c.Details
	d.Known = true
	fill(&d.UserName, c.Login)
	s.fillShared(&d.NASIdentifier, from.NASIdentifier)
	s.fillShared(&d.NASIP, from.NASIP)
	s.fillShared(&d.NASIPv6, from.NASIPv6)
	s.fillShared(&d.Source, from.Source)
	fill(&d.NASPort, from.NASPort)
	fill(&d.Circuit, from.Circuit)
	fill(&d.NASPortID, from.NASPortID)
	fill(&d.FramedIPv6, from.FramedIPv6)
	fill(&d.FramedPrefix, from.FramedPrefix)
	fill(&d.DelegatedPrefix, from.DelegatedPrefix)
}

// fillShared is fill for a value that many sessions have in common.
func (s *State) fillShared(field *string, value string) {
	if value != "" && value != *field {
		*field = s.words.one(strings.Clone(value))
	}
}

// sentOf returns how an accounting request names its session.
func (s *State) sentOf(c *command.Accounting) Sent {
	var sess Session
	s.keepSent(&sess, c)
	return sess.Sent()
}

// queueFor queues an effect for a session, with all that identifies the session to its NAS.
func (s *State) queueFor(sess *Session, e *Effect) bool {
	if sess.credit != nil || sess.ofFlows() {
		return sess.credit != nil && e.Kind == EffectDisconnect && s.tellClient(sess, effectAbort)
	}
	if sess.walled() && e.Kind != EffectDisconnect { // a CoA would give it the offering's speed or filter
		return false
	}
	if sess.legs() != nil {
		return s.queueForLegs(sess, e)
	}
	e.Session, e.Login, e.FramedIP = sess.Key, sess.Login, sess.FramedIP
	if e.Sent = sess.Sent(); e.Sent.Known {
		e.CallingStation = sess.CallingStation
	}
	return s.queue(e)
}

func (x *Sent) append(w *canon.Writer) {
	x.Append(w)
	w.String(x.UserName)
	w.Bool(x.Known)
}

func (x *Sent) read(r *canon.Reader, t *texts) {
	x.Read(r)
	x.UserName, x.Known = r.String(), r.Bool()
	x.NASIdentifier, x.NASIP, x.NASIPv6 = t.one(x.NASIdentifier), t.one(x.NASIP), t.one(x.NASIPv6)
	x.Source = t.one(x.Source)
}

func (d *details) append(w *canon.Writer) {
	d.Sent.append(w)
	for _, v := range [...]string{d.login.station, d.login.port, d.parent, d.via} {
		w.String(v)
	}
	for _, v := range [...]int64{d.skew, d.rebooted, d.granted} {
		w.Varint(v)
	}
	for _, v := range [...]bool{d.raisesVolume, d.raisesTime, d.surplus, d.unreachable} {
		w.Bool(v)
	}
}

func (d *details) read(r *canon.Reader, t *texts) {
	d.Sent.read(r, t)
	d.login.station, d.login.port, d.parent, d.via = r.String(), r.String(), r.String(), r.String()
	d.skew, d.rebooted, d.granted = r.Varint(), r.Varint(), r.Varint()
	d.raisesVolume, d.raisesTime, d.surplus, d.unreachable = r.Bool(), r.Bool(), r.Bool(), r.Bool()
}

// loginDetails are what a reservation keeps from command.LevelIdentity on.
type loginDetails struct {
	command.Attributes
	made    int64  // region time of the login, Unix seconds
	granted int64  // as in details
	outer   string // as in command.Details
}

func (d *loginDetails) append(w *canon.Writer) {
	d.Append(w)
	w.Varint(d.made)
	if d.outer == "" {
		w.Varint(d.granted)
		return
	}
	w.Varint(^d.granted) // the complement says that more follows
	w.String(d.outer)
}

func readLoginDetails(r *canon.Reader) *loginDetails {
	d := &loginDetails{}
	d.Read(r)
	if d.made, d.granted = r.Varint(), r.Varint(); d.granted < 0 {
		d.granted, d.outer = ^d.granted, r.String()
	}
	return d
}
