package aaa

import (
	"hash/maphash"
	"net/netip"
	"slices"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/radius"
	"meridian/radius/attr"
)

// LoginsKept is how many records each of the login log's four parts holds. At the limit, the record that was repeated
// least recently is dropped.
const LoginsKept = 10_000

// Results in the login log.
const (
	LoginAccepted = "accepted" // Access-Accept
	LoginRejected = "rejected" // Access-Reject
	LoginDropped  = "dropped"  // no reply
)

// LoginRecord is a line of the login log: requests of one device that had the same outcome at one node.
type LoginRecord struct {
	At             time.Time `json:"at"` // the last request, by the node's clock
	Login          string    `json:"login"`
	Result         string    `json:"result"`
	Reason         string    `json:"reason,omitempty"`  // a stable code
	Message        string    `json:"message,omitempty"` // the reason in words, for staff
	Count          uint64    `json:"count"`
	First          time.Time `json:"first"`
	NAS            string    `json:"nas,omitempty"` // absent when the source address is not registered
	Source         string    `json:"source"`
	CallingStation string    `json:"calling_station,omitempty"`
	Accounting     bool      `json:"accounting,omitempty"` // the packet came to the accounting port
	Node           string    `json:"node"`
	Restored       bool      `json:"restored,omitempty"` // it is from before the node's last start

	subscription string
}

// loginLog sums up recent outcomes in memory, and is read from the packet record at a start. It has separate parts so
// that neither successful logins, nor guessed names, nor a flood of packets push out the refusals of real subscribers.
// It holds no credentials.
type loginLog struct {
	accepts, rejects, unknown, drops loginPart

	regionTime func(time.Time) (time.Time, bool) // set in a sandbox, whose log has its own dates
}

// loginKey is what makes two requests repetitions of each other.
type loginKey struct {
	login, nas, station  string
	subscription         string // if it is known
	source               netip.Addr
	accounting, restored bool
	cause                *cause
}

type loginEntry struct {
	loginKey
	first, last  int64 // Unix nanoseconds
	count        uint64
	newer, older *loginEntry
}

// loginPart is a bounded set of entries in the order of their last request. The zero value is empty.
type loginPart struct {
	mu     sync.Mutex
	seed   maphash.Seed
	byHash map[uint64]*loginEntry // by hash and not by key, which halves the memory
	ring   loginEntry             // a sentinel: older is the newest entry, newer the oldest
}

func (p *loginPart) add(key loginKey, at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byHash == nil {
		p.seed, p.byHash = maphash.MakeSeed(), map[uint64]*loginEntry{}
		p.ring.newer, p.ring.older = &p.ring, &p.ring
	}
	hash := maphash.Comparable(p.seed, key)
	e := p.byHash[hash]
	if e == nil && len(p.byHash) == LoginsKept {
		e = p.ring.newer
		delete(p.byHash, maphash.Comparable(p.seed, e.loginKey))
	}
	if e == nil {
		e = new(loginEntry)
	} else {
		e.newer.older, e.older.newer = e.older, e.newer
	}
	if e.loginKey != key {
		*e = loginEntry{loginKey: key, first: at.UnixNano()}
		p.byHash[hash] = e
	}
	e.last = at.UnixNano()
	e.count++
	e.newer, e.older = &p.ring, p.ring.older
	e.newer.older, e.older.newer = e, e
}

// appendTo copies the entries, so that a search does not hold up logins.
func (p *loginPart) appendTo(dst []loginEntry) []loginEntry {
	p.mu.Lock()
	defer p.mu.Unlock()
	dst = slices.Grow(dst, len(p.byHash))
	for e := p.ring.older; e != nil && e != &p.ring; e = e.older {
		dst = append(dst, *e)
	}
	return dst
}

func keyOf(l attr.List, client *radius.Client, source netip.AddrPort, c *cause) loginKey {
	key := loginKey{login: text(l.Bytes(attr.UserName)), station: text(l.Bytes(attr.CallingStationID)), source: source.Addr(), cause: c}
	if client != nil {
		key.nas = client.ID
	}
	return key
}

// date returns the log's date for an instant of the machine's clock.
func (l *loginLog) date(at time.Time) time.Time {
	if l.regionTime != nil {
		at, _ = l.regionTime(at)
	}
	return at
}

func (l *loginLog) accepted(req *radius.Request) { l.answered(req, &causeAccepted) }

func (l *loginLog) rejected(req *radius.Request, why Reject) { l.answered(req, causeOf(req, why)) }

// answered adds a request that is about to get its reply, and notes its outcome for the record.
func (l *loginLog) answered(req *radius.Request, c *cause) {
	key, note := keyOf(req.Attributes, req.Client, req.Source, c), req.Note()
	note.Login, note.Station, note.Outcome = key.login, key.station, c
	key.subscription = note.Subscription
	l.add(key, l.date(req.Received))
}

func (l *loginLog) add(key loginKey, at time.Time) {
	switch c := key.cause; {
	case c.result == LoginAccepted:
		l.accepts.add(key, at)
	case c.result == LoginDropped:
		l.drops.add(key, at)
	case c.ofStranger():
		l.unknown.add(key, at)
	default:
		l.rejects.add(key, at)
	}
}

// garbledPassword reports whether User-Password decrypts to noise. An Access-Request without Message-Authenticator has
// no other sign of a wrong shared secret: the whole block, padding included, turns into random octets.
func garbledPassword(req *radius.Request) bool {
	const block = 16 // RFC 2865 section 5.2
	if req.Attributes.Has(attr.MessageAuthenticator) {
		return false // it was verified, so the secret is right
	}
	var space [8 * block]byte
	password, err := req.Attributes.AppendUserPassword(space[:0], req.Secret(), req.Authenticator)
	return err == nil && len(password) >= block-1 && !clean(password)
}

// NoteDrop records a packet that got no reply in the record and the login log. It is meant for radius.Config.OnDrop.
func (h *Handler) NoteDrop(d radius.Dropped) {
	c := &dropCauses[d.Reason]
	if d.Reason == radius.DropInProgress {
		c = &causeInProgress
	}
	if c.reason == "" {
		return
	}
	key, now := keyOf(d.Attributes, d.Client, d.Source, c), time.Now() //meridian:wallclock
	key.accounting = d.Accounting
	h.recordDrop(&d, &key, now)
	if c != &causeInProgress {
		h.countersOf(d.Client).dropped.Add(1)
		h.logins.add(key, h.logins.date(now))
	}
}

// Logins returns up to limit records of this node's login log for which match is true, newest first.
func (h *Handler) Logins(match func(*LoginRecord) bool, limit int) []LoginRecord {
	var entries []loginEntry
	for _, part := range []*loginPart{&h.logins.accepts, &h.logins.rejects, &h.logins.unknown, &h.logins.drops} {
		entries = part.appendTo(entries)
	}
	var out []LoginRecord
	var r LoginRecord
	for i := range entries {
		e := &entries[i]
		r = LoginRecord{
			At: time.Unix(0, e.last).UTC(), First: time.Unix(0, e.first).UTC(), Count: e.count,
			Result: e.cause.result, Reason: e.cause.reason, Message: e.cause.message,
			Login: e.login, NAS: e.nas, Source: e.source.String(), CallingStation: e.station, Accounting: e.accounting, Node: h.cfg.Node,
			Restored: e.restored, subscription: e.subscription,
		}
		if match(&r) {
			out = append(out, r)
		}
	}
	h.log.View(func(s *fsm.State) {
		out = slices.DeleteFunc(out, func(r LoginRecord) bool { return MayBeErased(s, r.subscription) })
	})
	return NewestLogins(out, limit)
}

// MayBeErased reports whether a node must no longer show what it has recorded of a subscription. A region is not told
// of an erasure, which can follow any termination.
func MayBeErased(s *fsm.State, subscription string) bool {
	if subscription == "" {
		return false
	}
	sub, found := s.Subscription(subscription)
	return !found || sub.Terminated
}

// NewestLogins sorts records, newest first, and returns at most limit of them.
func NewestLogins(records []LoginRecord, limit int) []LoginRecord {
	slices.SortStableFunc(records, func(a, b LoginRecord) int { return b.At.Compare(a.At) })
	return records[:min(limit, len(records))]
}
