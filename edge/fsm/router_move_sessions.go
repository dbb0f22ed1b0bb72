package fsm

import (
	"cmp"
	"encoding/json"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
	"meridian/internal/pure/region/routermove"
)

// A session that moves with its NAS is closed by the old home, which charges it up to its last report. The new home takes
// those counters off each later report, so that its ledger has an ordinary session that begins there.

// carriedRecord, a subscription, a NAS and a session id are the key of a baseline.
const carriedRecord = "carried/"

const (
	mostCarried = 32  // sessions of a subscription: the open ones, and then the newest
	mostClosed  = 500 // sessions of an account, beyond which it takes only open ones along
	carriedSize = 700 // bytes that an open session and its addresses add to a service state, roughly

	// A session that began so many seconds before its account arrived, and has no baseline, may have been charged.
	carriedUnknown = 60
)

const chargedBefore = "the session began before its account moved here, so its former region may have charged it"

// luggage is what an account brings that moves with its NAS.
type luggage struct {
	Sessions  []baseline       `json:"sessions,omitempty"`
	Addresses []carriedAddress `json:"addresses,omitempty"`
}

// baseline is how far earlier homes have charged an accounting session.
type baseline struct {
	Subscription string `json:"subscription"`
	NAS          string `json:"nas"`
	ID           string `json:"id"`
	Start        int64  `json:"start"` // by the NAS's clock
	Seen         int64  `json:"seen"`  // region time of the last report that was charged
	Ended        bool   `json:"ended,omitempty"`
	Reversed     bool   `json:"reversed,omitempty"` // see oriented

	Charged session.Meter `json:"charged"`

	// How the NAS's counters stand now. They wrap and are reset as any others.
	Meter     session.Meter  `json:"meter"`
	Resets    counter.Resets `json:"resets,omitzero"`
	Gigawords bool           `json:"gigawords,omitempty"`

	Rating *carriedRating `json:"rating,omitempty"` // until a session here has taken it
}

func baselineKey(subscription, nas, id string) string {
	return carriedRecord + subscription + "\x00" + nas + "\x00" + id
}

func (s *State) baselineOf(subscription, nas, id string) (b baseline, found bool) {
	value, found := s.records[baselineKey(subscription, nas, id)]
	if found {
		_ = json.Unmarshal([]byte(value), &b) // saveBaseline wrote it
	}
	return b, found
}

func (s *State) saveBaseline(b *baseline) {
	key := baselineKey(b.Subscription, b.NAS, b.ID)
	value, _ := json.Marshal(b) // texts and numbers always encode
	s.putRecord(key, string(value))
	if _, due := s.records[dueRecord+key]; !due {
		s.wakeRecord(key, s.seconds()+s.Policy.TombstoneLife)
	}
}

// baselineDue forgets a baseline whose session has not reported for as long as closed ones are remembered.
func (s *State) baselineDue(key string) {
	var b baseline
	_ = json.Unmarshal([]byte(s.records[key]), &b) // it may be gone
	if until := b.Seen + b.Meter.Seconds - b.Charged.Seconds + s.Policy.TombstoneLife; until > s.seconds() {
		s.wakeRecord(key, until)
	} else {
		s.dropRecord(key)
	}
}

// pack closes what an account has left at its release, and returns what it takes along, or nil.
func (s *State) pack(account string, way *move) *luggage {
	if s.Level < command.LevelMoves {
		return nil
	}
	if !routermove.IsOrder(way.order) {
		s.endLines(account)
		return nil
	}
	var all luggage
	addresses := map[string][]carriedAddress{}
	for _, sub := range s.subscriptionsOf(account) {
		addresses[sub.ID] = s.packAddresses(sub, way)
		all.Addresses = append(all.Addresses, addresses[sub.ID]...)
		all.Sessions = append(all.Sessions, s.packSessions(sub, way, min(mostCarried, mostClosed-len(all.Sessions)))...)
	}
	s.endLines(account)
	for _, sub := range s.subscriptionsOf(account) {
		s.keepForNextHome(sub, addresses[sub.ID])
	}
	return &all
}

// luggageSize estimates what an order's move adds to the service state of some subscriptions.
func luggageSize(order string, subs []*Subscription) (size int) {
	if !routermove.IsOrder(order) {
		return 0
	}
	for _, sub := range subs {
		size += carriedSize * len(sub.open())
	}
	return size
}

// packSessions also lists closed sessions while there is room, because their NAS may repeat a request to the next home.
func (s *State) packSessions(sub *Subscription, way *move, room int) (list []baseline) {
	closed := slices.Clone(s.closed[sub.ID])
	slices.SortFunc(closed, func(a, b *Session) int { return cmp.Or(cmp.Compare(b.Seen, a.Seen), compareSession(a.Key, b.Key)) })
	for _, sess := range slices.Concat(sub.open(), closed) {
		if !s.carries(way, sess) && !s.lostItsNAS(sess) || !sess.Open && len(list) >= room {
			continue
		}
		for _, l := range sess.allLegs() {
			if !slices.ContainsFunc(list, func(b baseline) bool { return b.NAS == l.key.NAS && b.ID == l.key.ID }) {
				list = append(list, s.baselineOfLeg(sess, l))
			}
		}
	}
	for _, b := range list {
		s.dropRecord(baselineKey(sub.ID, b.NAS, b.ID))
	}
	return list
}

// lostItsNAS reports whether a session's NAS has left the region, perhaps before an account that follows it now.
func (s *State) lostItsNAS(sess *Session) bool {
	n := s.nas[sess.nas()]
	return n != nil && n.Address == "" && s.forgotten(sess) && s.isLine(sess)
}

func (s *State) baselineOfLeg(sess *Session, l *leg) baseline {
	b, carried := s.baselineOf(sess.Subscription, l.key.NAS, l.key.ID) // it has moved before
	if !carried {
		b = baseline{Subscription: sess.Subscription, NAS: l.key.NAS, ID: l.key.ID, Start: l.start, Meter: l.meter,
			Resets: sess.counterState(l.counter).Resets, Gigawords: sess.gigawords, Reversed: sess.reversed()}
		b.Meter.Seconds = max(b.Meter.Seconds-l.offset, 0)
	}
	b.Charged, b.Seen, b.Ended = b.Meter, sess.Seen, sess.Final || l.ended
	b.Rating = nil
	if !b.Ended {
		b.Rating = s.packRating(sess)
	}
	return b
}

// unpack takes over what an account has brought. x may be nil.
func (s *State) unpack(x *luggage) {
	if x == nil {
		return
	}
	for i := range x.Sessions {
		s.saveBaseline(&x.Sessions[i])
	}
	s.takeAddresses(x.Addresses)
}

// afterRouterMove returns a request without what earlier homes have charged. It returns nil and a result for one that
// adds nothing, or that is the other region's.
func (s *State) afterRouterMove(c *command.Accounting) (*command.Accounting, command.Result) {
	leaves := s.LeavesUnknownAt(c.NAS)
	if !leaves && (s.routerMove(c.NAS) == nil || s.Level < command.LevelMoves) {
		return c, command.Result{}
	}
	sub := s.ownerOf(c)
	if sub == nil && leaves {
		return nil, command.Result{Code: command.Refused, Reason: command.ReasonMoving}
	}
	if sub == nil {
		return c, command.Result{}
	}
	r := session.Report{Event: c.Event, Seconds: c.Seconds, In: c.In, Out: c.Out, Giga: c.Giga}
	if c.Status == command.Start {
		r.Seconds = 0
	}
	b, found := s.baselineOf(sub.ID, c.NAS, c.SessionID)
	if found && s.matchesBaseline(&b, c, r) {
		return s.beyondBaseline(sub, &b, c, r)
	}
	if found { // the NAS has used the id again
		s.dropRecord(baselineKey(sub.ID, c.NAS, c.SessionID))
	}
	if r.Seconds <= 0 || s.arrived(c)-r.Seconds >= sub.seldom().arrived-carriedUnknown || s.knowsSession(c, r) {
		return c, command.Result{}
	}
	b = baseline{Subscription: sub.ID, NAS: c.NAS, ID: c.SessionID, Start: r.Start(), Seen: s.seconds(), Gigawords: c.Giga,
		Reversed: c.Details.Quirks.Reversed, Ended: c.Status == command.Stop,
		Meter: session.Meter{In: c.In, Out: c.Out, Seconds: r.Seconds}}
	b.Charged = b.Meter
	s.saveBaseline(&b)
	if c.Details.Parent == "" { // a service repeats the bytes of its session
		s.quarantine(c, chargedBefore)
	}
	return nil, command.Result{Code: command.Quarantined}
}

func (s *State) knowsSession(c *command.Accounting, r session.Report) bool {
	return s.bySessionID.first(c.NAS, c.SessionID) != nil || s.findTombstone(c, r, nil) != nil
}

// matchesBaseline reports whether a request is of a baseline's session, by either clock. A request without a date may
// have waited for the account's arrival for any time, so its counters decide.
func (s *State) matchesBaseline(b *baseline, c *command.Accounting, r session.Report) bool {
	if r.Seconds < 0 || session.SameStart(b.Start, r.Start()) || s.arrived(c)-r.Seconds < b.Seen {
		return true
	}
	if c.Status == command.Start || c.Details.Dated || c.Details.HasDelay {
		return false
	}
	repeated := r.Seconds == b.Charged.Seconds && covers(b.Charged, r)
	return repeated || !b.Ended && r.Seconds >= b.Charged.Seconds && hasCounted(r, b.Charged)
}

func (s *State) beyondBaseline(sub *Subscription, b *baseline, c *command.Accounting, r session.Report) (*command.Accounting, command.Result) {
	speed, rest := s.lineOf(sub, s.nas[c.NAS].gives(c.Called)), *c
	if rest.Details.Quirks.Reversed = b.Reversed; b.Reversed != c.Details.Quirks.Reversed {
		r.In, r.Out = r.Out, r.In
	}
	r, _ = b.Resets.Read(counter.Session{Start: b.Start, Meter: b.Meter, Speed: speed, Gigawords: b.Gigawords}, r)
	rest.In, rest.Out, rest.Giga = r.In-min(r.In, b.Charged.In), r.Out-min(r.Out, b.Charged.Out), true
	seconds := r.Seconds
	if seconds < 0 {
		seconds = c.Event - b.Start
	} else {
		rest.Seconds = max(seconds-b.Charged.Seconds, 0)
	}
	ends := c.Status == command.Stop && !b.Ended
	if seconds <= b.Charged.Seconds && rest.In == 0 && rest.Out == 0 && !ends {
		return nil, command.Result{Code: command.Repeated}
	}
	in, out := r.In-min(r.In, b.Meter.In), r.Out-min(r.Out, b.Meter.Out)
	if !beyondPort(speed, in, out, max(seconds-b.Meter.Seconds, 0)) { // the session refuses a wild counter
		b.Meter = session.Meter{In: b.Meter.In + in, Out: b.Meter.Out + out, Seconds: max(seconds, b.Meter.Seconds)}
		b.Gigawords = b.Gigawords || c.Giga
		s.saveBaseline(b)
	}
	return &rest, command.Result{}
}
