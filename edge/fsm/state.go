// Package fsm is a region's state machine: pure, deterministic, the same on every
// replica.
//
// It owns the live state (what the feed brought, buckets, sessions, reservations,
// effects, the ledger's head) and what each command does to it. Apply reads no
// clock, no random source and no map in iteration order; time is in the
// commands. It does no I/O: entry bodies are output, kept by edge/store.
package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/pure/verify"
)

// Subscription is a subscription's feed row and its service state, which the home
// edge owns. There are a million of them: what few have is in seldom.
type Subscription struct {
	row
	Offering   string // offering id in force, set by serve
	Version    uint64 // of the service state, raised by each change
	PaidUntil  int64  // end of the paid period, Unix seconds; 0 = none yet
	wake       int64
	Held       uint32 // version that was bought; 0 = not known yet: see inForce
	reserved   int32  // unadopted reservations
	password   uint32 // octets of the password in secrets
	ended      bool   // the row says that it is terminated
	Barred     bool   //
	Terminated bool   //
	Lapsed     bool   // what fell due could not be paid
	forgotten  bool   // it is in no index any more
	birthday   uint16 // of the customer, by the row: month * 100 + day; 0 = not known
	cutOver    uint32 // by the row, Unix seconds; 0 = it was not migrated: see cutover.go
	Contract   contract.State
	session    [1]*Session // the open one, if there never were two: see open
	rare       *seldom
}

// NAS is a registered NAS and the hour's totals seen from it.
type NAS struct {
	feed.NAS
	BootAt   int64 // newest Accounting-On or -Off, Unix seconds
	Hour     int64 // start of the hour that is counted, Unix seconds
	Sessions int64
	In, Out  uint64
	open     map[*Session]struct{}
	wake     int64
	pace     pace // by its profile; not part of the dump
}

// Session is a session's whole accounting state. A closed one becomes a tombstone.
type Session struct {
	Key            journal.SessionKey
	Login          string
	Subscription   string // "" when the login is unknown: usage goes to quarantine
	Account        string
	Service        string // that the NAS gives, "" = the subscription's main one
	Open           bool
	Final          bool // ended by the NAS's Stop
	Disconnect     bool // a Disconnect is queued or was sent
	late           bool // it has usage from before the watermark, of which nothing was known then
	Cause          uint32
	Meter          session.Meter
	Seen           int64 // region time of the newest report, Unix seconds
	FramedIP       string
	CallingStation string
	NASPort        string
	Called         string // number that was called, as its start said

	Offering string // version by which the usage since the last cut is rated
	Version  uint32

	gigawords bool // it has sent them; false before command.LevelRouters

	Rating rating.State
	rated  *rated // in place of Rating, CutBefore and Slices where the offering is not plain

	Cuts      uint32 // usage records written
	CutMeter  session.Meter
	CutBefore rating.State
	Uncut     int64 // region time of the first uncut usage, 0 when there is none
	Slices    []rating.Slice
	Pending   []verify.Part    // charged since the last cut (U)
	Overruns  []rating.Slice   // usage that nothing could pay since the last cut, by component
	timeline  journal.Timeline // reports since the last cut
	dailyHour int64            // the hour of the last request in an open daily record; 0 without one

	ReserveKey   string
	Hold         []verify.Part // held for this session (H)
	HoldUntil    int64
	Limit        int64 // units the NAS was told, 0 = none
	OverrunTotal money.Amount

	profile string // that the NAS was told, "" = the offering's own
	wake    int64
	details *details // nil before command.LevelIdentity
	credit  *credit  // nil unless a command.Credit has made it
	remarks *remarks

	// Where they are, unless the subscription is forgotten; no account ever is. Nil until share.
	sub     *Subscription
	account *account // of sub when the session was filed; it may have gone to another

	later *Session // see sessionIndex
}

// Reservation is a slot and a hold that no Start has adopted yet.
type Reservation struct {
	Key            string
	NAS            string
	SessionID      string
	CallingStation string
	NASPort        string
	Called         string
	Subscription   string
	Service        string // "" = the main one
	Until          int64
	Hold           []verify.Part
	Limit          int64
	wake           int64
	details        *loginDetails // nil before command.LevelIdentity
}

// maxOrders bounds the orders that are remembered as answered; the oldest is
// forgotten first. The feed's numbering already keeps an order from coming twice.
const maxOrders = 100_000

// State is the state machine. It is not safe for concurrent use: edge/store
// guards it.
type State struct {
	Region     string
	Configured bool
	Policy     command.Policy
	Level      uint64 // feature level: see command.Level
	Epoch      uint64
	Fenced     bool // the centre has more of the ledger than this region: it spends nothing
	gathering
	Now         int64 // region time, Unix microseconds
	ClosedUntil int64 // the watermark, Unix seconds: see closePeriods; 0 before the first tick
	Mode        command.Mode
	ModeSince   int64

	FeedVersion uint64
	FeedApplied uint64
	versions    map[entityKey]uint64 // of what is neither a bucket nor a subscription: those carry theirs

	Seq       uint64 // ledger head
	Head      journal.Hash
	Acked     uint64
	AckedHash journal.Hash
	written   uint64 // octets of all entries
	stretches []stretch

	tables        map[string]*table // shared tables of destinations, by id@version
	prefixes      map[string]*rating.Prefixes
	offerings     map[string][]*version // by id, versions ascending
	nas           map[string]*NAS
	subscriptions index[Subscription]
	logins        index[Subscription]
	buckets       index[balance.Bucket]
	accounts      index[account]
	families      map[string][]*Subscription   // of accounts that have had several, by id
	large         largeAccounts                // not part of the dump
	near          *account                     // the last that reported or was filed under: looked at first, and good until the epoch ends; not part of the dump
	nearVersions  []*version                   // of the last report's offering, the same way
	warmed        int64                        // means nothing: see Warm
	own           map[string][]*balance.Bucket // those that are one subscription's alone, in charging order
	operators     map[string]*feed.Operator
	staff         map[string]*feed.Operator // the operator rows that are not settings; not part of the dump
	settings      map[feed.SettingKind]*settingsOfKind
	pools         pools
	spellings     spellings
	records       map[string]string
	repairs       map[repairKey]*repair // decoded from records; not part of the dump
	sessions      map[journal.SessionKey]*Session
	bySessionID   sessionIndex
	legs          legIndex
	heads         map[string]*Session // heads of credit-control sessions, by the client's id; not part of the dump
	meters        meters
	recent        *recentChanges         // nil until the region has an address list; not part of the dump
	sources       map[string]*flowSource // by NAS, decoded from records; not part of the dump
	closed        closedSessions
	routerMoves   map[string]*routermove.Move // by NAS
	outer         outerLogins
	ignoring      map[*Session]struct{} // whose Disconnect was ignored; not part of the dump
	paced         bool                  // some NAS has, or has had, a pace; not part of the dump
	tombs         tombstones
	reservations  map[string]*Reservation
	pending       pending
	answered      map[string]bool         // orders executed or refused
	answeredLog   []string                // the same, oldest first
	waiting       map[string]order        // not yet due
	pauseStarts   map[pauseStart][]string // the ids of the waiting orders that begin pauses; derived
	asks          asks
	dry           map[string]bool // buckets that have nothing to hold or charge and of which more was asked for; not part of the dump
	headroom      map[journal.Unit]total128
	touched       []*balance.Bucket // by the command that is executed; not part of the dump, nor is headroom

	effects    map[uint64]*Effect
	nextEffect uint64
	effectsOf  map[string][]*Effect // the same by NAS, oldest first; not part of the dump

	RenewalHour  int64 // hour of region time in which renewals are counted
	Renewals     int64 // in it
	RenewalsHeld bool  // more were due than an hour may see: a person is asked
	changes

	OverrunSum   money.Amount
	OverrunWorst money.Amount
	Anomalies    uint64 // counters that went down

	words    texts                 // not part of the dump
	behind   hours                 // not part of the dump
	daily    hours                 // open daily records, by the hour in which they begin
	strays   map[*Session]struct{} // open ones whose subscription is not served here; not part of the dump
	gathered int                   // orders that wait until the epoch serves; not part of the dump
	timers   timerHeap
	till     till  // scratch
	exempted int64 // scratch of payExempt
	capped   int64 // scratch from exempt to the entries of its bill
	out      []verify.RawEntry
	receipt  *Receipt // scratch of ApplyWithReceipt
	frozen   []*Frozen
}

type entityKey struct {
	kind feed.Kind
	id   string
}

// New returns the empty state machine that a region is founded with.
func New() *State {
	return &State{
		versions: map[entityKey]uint64{}, tables: map[string]*table{}, prefixes: map[string]*rating.Prefixes{}, offerings: map[string][]*version{}, nas: map[string]*NAS{},
		subscriptions: newIndex(func(sub *Subscription) string { return sub.ID }), logins: newIndex(func(sub *Subscription) string { return sub.Login }),
		buckets: newIndex(func(b *balance.Bucket) string { return b.ID }), accounts: newIndex(func(a *account) string { return a.id }),
		own: map[string][]*balance.Bucket{}, families: map[string][]*Subscription{},
		staff: map[string]*feed.Operator{}, settings: map[feed.SettingKind]*settingsOfKind{}, records: map[string]string{},
		operators: map[string]*feed.Operator{}, sessions: map[journal.SessionKey]*Session{}, bySessionID: sessionIndex{},
		reservations: map[string]*Reservation{}, pending: pending{}, answered: map[string]bool{}, waiting: map[string]order{}, dry: map[string]bool{}, asks: asks{lacks: map[string]int64{}}, headroom: map[journal.Unit]total128{},
		effects: map[uint64]*Effect{}, effectsOf: map[string][]*Effect{}, tombs: newTombstones(), strays: map[*Session]struct{}{},
		heads: map[string]*Session{}, meters: meters{of: map[string][]*Session{}}, sources: map[string]*flowSource{},
		legs: legIndex{}, closed: closedSessions{}, outer: outerLogins{}, ignoring: map[*Session]struct{}{}, repairs: map[repairKey]*repair{},
	}
}

// seconds is region time in Unix seconds.
func (s *State) seconds() int64 { return s.Now / 1_000_000 }

// versionsOf are the versions of an offering, ascending. A report asks half a dozen times.
func (s *State) versionsOf(id string) []*version {
	if len(s.nearVersions) > 0 && s.nearVersions[0].ID == id {
		return s.nearVersions
	}
	return s.offerings[id]
}

// offeringAt returns the newest version of an offering valid at t (Unix seconds)
// that this region has, the newest that was when none is any more, or nil.
func (s *State) offeringAt(id string, t int64) *version {
	var ended *version
	versions := s.versionsOf(id)
	for i := len(versions) - 1; i >= 0; i-- {
		switch v := versions[i]; {
		case v.ValidFrom > t:
		case !v.Ended(t):
			return v
		case ended == nil:
			ended = v
		}
	}
	return ended
}

func (s *State) offeringVersion(id string, version uint32) *version {
	for _, o := range s.versionsOf(id) {
		if o.Version == version {
			return o
		}
	}
	return nil
}

// usable walks an account's buckets of money in a unit, in charging order.
func (s *State) usable(account string, unit journal.Unit) []*balance.Bucket {
	all, now := s.bucketsOf(account), s.seconds()
	for i, b := range all {
		if !spends(b, unit, now) {
			kept := slices.Clone(all[:i])
			for _, b := range all[i:] {
				if spends(b, unit, now) {
					kept = append(kept, b)
				}
			}
			return kept
		}
	}
	return all
}

// emit numbers and chains an entry and puts it out.
func (s *State) emit(e journal.Entry) {
	s.markExempt(&e)
	s.Seq++
	e.Region, e.Epoch, e.Seq, e.At = s.Region, s.Epoch, s.Seq, s.Now
	raw := e.Encode()
	s.Head = journal.Chain(s.Head, raw)
	s.noteEntry(len(raw))
	s.out = append(s.out, verify.RawEntry{Epoch: e.Epoch, Seq: e.Seq, Raw: raw})
}

// TakeEntries returns the entries written since the last call, in order.
func (s *State) TakeEntries() []verify.RawEntry {
	out := s.out
	s.out = nil
	return out
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K {
	keys := make([]K, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

func compareSession(a, b journal.SessionKey) int {
	return cmp.Or(cmp.Compare(a.NAS, b.NAS), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Start, b.Start))
}
