package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"math"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// A closed session stays whole while it may still report usage: that is charged, and
// a close that was only inferred is taken back. What its NAS ended says no more after
// some minutes. What the region closed may live on, at a NAS that is cut off, and stays
// whole all its life, or a day while there are many. Then it is a tombstone: its
// counters, by which a late, repeated or reordered report adds nothing. What such a
// report adds after all is recorded in quarantine, once.
const (
	wholeAfterStop  = 900   // seconds; a NAS repeats what is not acknowledged for minutes
	wholeAfterClose = 86400 // the same, of one that the region closed, while there are many
	manyWhole       = 100   // many: more than one of so many that may be remembered
	wholeLook       = 3600  // seconds until one that stays is looked at again
)

// tombstone is what is remembered of a session that was closed: 32 octets. Its key is
// 64 bits of a hash. Another session is taken for it only if that hash is the same and
// the starts lie within 30 seconds of each other: with 10 000 000 tombstones of a week
// less than one report of a new session in 10¹⁵. What that session used is then
// recorded in quarantine under its own name.
type tombstone struct {
	key     uint64 // of NAS and Acct-Session-Id: see verify.TombstoneKey
	start   uint32 // Unix seconds
	seconds uint32
	octets  [12]byte // 48 bits in, 48 bits out; of a sale of events: see saleOf
	forget  [3]byte  // hour since 1970 at whose beginning it is forgotten
	sale    bool     // or a further leg of a session: neither has usage records under its key
}

// A tombstone holds no more: a session that reported more stays whole.
const (
	mostTombOctets = 1<<48 - 1
	mostTombHour   = 1<<24 - 1
)

// saleOf stands where a session's tombstone has its octets: a sale that comes again is
// told from another one under the same id.
func saleOf(subscription, destination, usage string, quantity int64) (sale [12]byte) {
	w := canon.Writer{B: make([]byte, 0, 64)}
	w.String(subscription)
	w.String(destination)
	w.String(usage)
	w.Varint(quantity)
	h := sha256.Sum256(w.B)
	copy(sale[:], h[:])
	return sale
}

func (t *tombstone) in() uint64  { return get48(t.octets[:6]) }
func (t *tombstone) out() uint64 { return get48(t.octets[6:]) }

func (t *tombstone) hour() uint32 {
	return uint32(t.forget[0])<<16 | uint32(t.forget[1])<<8 | uint32(t.forget[2])
}

func (t *tombstone) setHour(h uint32) {
	t.forget = [3]byte{byte(h >> 16), byte(h >> 8), byte(h)}
}

func get48(b []byte) uint64 {
	return uint64(binary.BigEndian.Uint16(b))<<32 | uint64(binary.BigEndian.Uint32(b[2:]))
}

func put48(b []byte, v uint64) {
	binary.BigEndian.PutUint16(b, uint16(v>>32))
	binary.BigEndian.PutUint32(b[2:], uint32(v))
}

// meter is how far the session had counted.
func (t *tombstone) meter() session.Meter {
	return session.Meter{In: t.in(), Out: t.out(), Seconds: int64(t.seconds), Event: int64(t.start) + int64(t.seconds)}
}

// count takes the counters over and tells whether they fit.
func (t *tombstone) count(m session.Meter) bool {
	if m.In > mostTombOctets || m.Out > mostTombOctets || m.Seconds < 0 || m.Seconds > math.MaxUint32 {
		return false
	}
	t.seconds = uint32(m.Seconds)
	put48(t.octets[:6], m.In)
	put48(t.octets[6:], m.Out)
	return true
}

// forgottenBy is the hour at whose beginning no report is taken any more that may be
// taken at an instant: never before it, at most an hour later.
func forgottenBy(at int64) uint32 { return uint32(min(max(at+3599, 0)/3600, mostTombHour)) }

// wholeUntil is until when a closed session stays whole.
func (s *State) wholeUntil(sess *Session) int64 {
	whole := sess.Seen + wholeAfterStop
	switch {
	case sess.credit != nil && sess.credit.debit != nil:
		whole = sess.Seen + refundWithin
	case sess.Final && s.hasFlows() && s.exports(sess.nas()):
		whole = sess.Seen + max(FlowHistory, s.awaitsSuccessor(sess))
	case sess.Final:
		whole = max(whole, sess.Seen+s.awaitsSuccessor(sess))
	case s.manyClosed():
		whole = sess.Seen + wholeAfterClose
	default:
		whole = max(sess.Seen+wholeAfterClose, s.seconds()+wholeLook)
	}
	return min(whole, s.forgetAt(sess))
}

// manyClosed tells whether many closed sessions are whole.
func (s *State) manyClosed() bool {
	return int64(len(s.sessions)-s.openSessions()) > s.Policy.MaxTombstones/manyWhole
}

// bury makes a closed session a tombstone. It stays whole where that cannot hold it;
// it is forgotten at its time either way.
func (s *State) bury(sess *Session) {
	t := tombstone{key: verify.TombstoneKey(sess.Key.NAS, sess.Key.ID), start: uint32(sess.Key.Start), sale: sess.Key.NAS == eventsNAS}
	t.setHour(forgottenBy(s.forgetAt(sess)))
	switch {
	case sess.Key.Start < 0 || sess.Key.Start > math.MaxUint32 || s.tombs.get(t.key, t.start) != nil:
		return
	case sess.skew() != 0: // a tombstone would not recognise the dates of its NAS
		return
	case t.sale && sess.rated == nil:
		return
	case t.sale:
		p := &sess.rated.parts[0]
		t.octets = saleOf(sess.Subscription, sess.Called, p.component, p.tally.Quantity-p.tally.Base)
	case !t.count(sess.Meter):
		return
	}
	s.forget(sess)
	s.tombs.put(t)
	for _, l := range sess.legs() {
		s.buryLeg(sess, l)
	}
}

// buryQuarantined remembers, where there is room, a session that was not opened and whose Stop went to
// quarantine. A report of it that comes later may be judged otherwise: it would open a session that
// no Stop ends, in a place of its subscriber's limit, and charge what is in quarantine.
func (s *State) buryQuarantined(c *command.Accounting, r session.Report) {
	start := r.Start()
	if s.Level < command.LevelQuarantinedStop || c.Status != command.Stop || start < 0 || start > math.MaxUint32 || s.remembered() >= s.maxTombstones() {
		return
	}
	t := tombstone{key: verify.TombstoneKey(c.NAS, c.SessionID), start: uint32(start)}
	t.setHour(s.forgottenAfter(r.Event))
	if s.Level >= command.LevelUntimedStop {
		r.Seconds = max(r.Seconds, 0)
	}
	if t.count(session.Meter{In: r.In, Out: r.Out, Seconds: r.Seconds}) {
		s.tombs.put(t)
	}
}

// forgottenAfter is the hour from which a tombstone is not needed for a report that comes now, dated
// by a clock that may be a day ahead.
func (s *State) forgottenAfter(event int64) uint32 {
	now := s.seconds()
	return forgottenBy(min(max(now, event), now+86400) + s.Policy.TombstoneLife)
}

// findTombstone finds a report's session among the tombstones as findSession does
// among those that are whole; nil when the whole one is nearer.
func (s *State) findTombstone(c *command.Accounting, r session.Report, whole *Session) *tombstone {
	if s.tombs.live == 0 || whole != nil && (r.Seconds < 0 && whole.Open || r.Seconds >= 0 && abs(whole.Key.Start-r.Start()) <= 2) {
		return nil
	}
	var best *tombstone
	s.tombs.each(verify.TombstoneKey(c.NAS, c.SessionID), func(t *tombstone) { // ascending by start
		start := int64(t.start)
		if r.Seconds < 0 {
			if start <= r.Event+session.StartTolerance && (whole == nil || start > whole.Key.Start) {
				best = t
			}
			return
		}
		away := abs(start - r.Start())
		if session.SameStart(start, r.Start()) && (best == nil || away < abs(int64(best.start)-r.Start())) && (whole == nil || away < abs(whole.Key.Start-r.Start())) {
			best = t
		}
	})
	return best
}

// late takes a report of a session of which only the tombstone is left: what it adds is
// recorded without a charge, once. One that lives on is disconnected, so that it logs
// in anew and is charged.
func (s *State) late(t tombstone, c *command.Accounting, r session.Report) command.Result {
	m, start := t.meter(), int64(t.start)
	before := m
	key := journal.SessionKey{NAS: c.NAS, ID: c.SessionID, Start: start}
	sess := &Session{Key: key, Service: s.nas[c.NAS].gives(c.Called), FramedIP: c.FramedIP}
	sess.Account, sess.Subscription = s.ownerOfRecord(c)
	d, refused := s.countBytes(sess, &m, &counterResets{}, c.NAS, r, counter.Arrival{Alone: true})
	s.refuse(sess, m, refused)
	s.receipt.late(start, d)
	t.setHour(max(t.hour(), s.forgottenAfter(m.Event)))
	if !t.count(m) {
		s.quarantine(c, "the session was closed, and its counters are beyond what is remembered of one")
		return command.Result{Code: command.Quarantined}
	}
	s.tombs.put(t)
	if d.In == 0 && d.Out == 0 && d.Seconds == 0 {
		if d.Outcome == session.Repeated {
			return command.Result{Code: command.Repeated}
		}
		return command.Result{}
	}
	e := journal.Entry{
		Account: sess.Account, Subscription: sess.Subscription,
		Kind: journal.KindQuarantine, Detail: "usage of a session that was closed, reported later than it is charged", Session: key,
		Ref: s.quarantineRef(c),
		Usage: &journal.UsageRecord{
			From: before.Event, To: max(r.Event, before.Event), InOctets: d.In, OutOctets: d.Out, Seconds: d.Seconds,
			CumulativeIn: m.In, CumulativeOut: m.Out, CumulativeSeconds: m.Seconds, FramedIP: c.FramedIP, CallingStation: c.CallingStation, NASPort: c.NASPort,
		},
	}
	if c.Details.InGarden {
		e.Detail = journal.DetailGarden
	}
	s.emit(e)
	if c.Status == command.Interim && r.Event > before.Event {
		s.disconnectStranger(c, start)
	}
	return command.Result{Code: command.Quarantined}
}

// remembered is how many closed sessions are remembered, whole ones and tombstones.
func (s *State) remembered() int64 {
	return int64(len(s.sessions)-s.openSessions()) + int64(s.tombs.live)
}
