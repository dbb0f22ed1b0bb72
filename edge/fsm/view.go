package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// Login is what authorization needs to know of a login, read from a replica.
type Login struct {
	Subscription string
	Password     []byte // sealed
	NTHash       []byte // sealed
	Offering     *tariff.Offering
	Interim      int             // seconds between reports
	InterimExact bool            // the NAS rounds the interval up, so it must not be spread
	Profile      *tariff.Profile // in force: the offering's own, or what a switch has put in its place
	Reason       command.Reason  // why it may not go online, as far as the replica can tell
	MustReserve  bool            // only the log may answer: a hold, or the last session slot
	SlotOnly     bool            // with MustReserve: it needs no hold and no pool address
	Address      string          // fixed, of this session; "" = one of the profile's pool
	Changed      int64           // when its plan was last changed, if that is recent; Unix seconds
	InSuspense   bool            // an ended epoch has some of the account's money
}

// FindLogin answers a login at a NAS from the replica's own state; called is the number
// that it is to call, "" = none. It changes nothing.
func (s *State) FindLogin(login, nas, called string) Login {
	sub, o, reason := s.admitAt(login, s.nas[nas].gives(called), nas, called)
	if reason == command.ReasonUnknown && s.isMoving(login) {
		reason = command.ReasonMoving
	}
	if sub == nil {
		return Login{Reason: reason}
	}
	l := Login{Subscription: sub.ID, Reason: reason, InSuspense: s.suspenseOf(sub.Account) > 0}
	if before := sub.seldom().former; len(before) > 0 {
		l.Changed = before[len(before)-1].until
	}
	l.Password, l.NTHash = s.credentials(sub)
	if o != nil {
		l.Offering, l.Interim, l.InterimExact = o.Offering, int(s.interim(o, nas)), s.paceAt(nas).Step > 0
		_, l.Profile = s.profile(sub, o)
		l.Profile = sub.capped(o, l.Profile)
		l.Address = sub.fixed(o)
	}
	if reason == command.ReasonNone {
		exact := o.Metered() || o.zoned || s.poolFor(sub, o, nas) != nil
		l.SlotOnly = !exact && (s.taken(sub, o)+1 >= o.own.SessionLimit || len(s.gardenLogins(sub)) > 0)
		l.MustReserve = exact || l.SlotOnly
	}
	return l
}

// EachNAS walks the registry by id.
func (s *State) EachNAS(fn func(feed.NAS)) {
	for _, id := range sortedKeys(s.nas) {
		if n := s.nas[id]; n.Address != "" {
			fn(n.NAS)
		}
	}
}

// NAS returns a registered NAS.
func (s *State) NAS(id string) (feed.NAS, bool) {
	n := s.nas[id]
	if n == nil {
		return feed.NAS{}, false
	}
	return n.NAS, true
}

// Operator returns the operator whose token has this SHA-256, if not revoked.
func (s *State) Operator(tokenHash []byte) (feed.Operator, bool) {
	for _, id := range sortedKeys(s.staff) {
		if o := s.staff[id]; !o.Revoked && len(tokenHash) > 0 && slices.Equal(o.TokenHash, tokenHash) {
			return *o, true
		}
	}
	return feed.Operator{}, false
}

// Counts are sizes of the live state.
type Counts struct {
	Subscriptions, Sessions, Open, Reservations, Effects int
	Tombstones                                           int // closed sessions of which only the counters are left; not in Sessions
	Meters                                               int // to which flows are charged; in Sessions, not in Open
	Waiting                                              int // orders that wait for their time, at most MaxWaiting

	Leases        int // buckets that this region holds a part of
	LeasesWanting int // of these, buckets that have nothing left until the centre grants what was asked for
}

// Count returns the sizes of the live state.
func (s *State) Count() Counts {
	c := Counts{Subscriptions: s.subscriptions.len(), Sessions: len(s.sessions), Reservations: len(s.reservations), Effects: len(s.effects), Tombstones: s.tombs.live, Waiting: len(s.waiting),
		Meters: s.meters.n, Leases: s.buckets.len(), LeasesWanting: len(s.dry)}
	for _, n := range s.nas {
		c.Open += len(n.open)
	}
	return c
}

// OverrunBound is what one session may overrun at most, in micro-units, by the
// offerings of this region: rate × (interim interval at its slowest NAS + time to disconnect). It is −1
// when an offering names no speed.
func (s *State) OverrunBound() int64 {
	var most int64
	slowest := s.slowest()
	for _, list := range s.offerings {
		for _, o := range list {
			b := o.overrunBound(slowest)
			if b < 0 {
				return -1
			}
			most = max(most, b)
		}
	}
	return most
}

// Report returns the replica's totals for an audit. Node, Index and Entries are
// the caller's to fill in.
func (s *State) Report() verify.EdgeReport {
	r := verify.EdgeReport{
		Region: s.Region, Epoch: s.Epoch, Seq: s.Seq, Head: s.Head, StateHash: s.Hash(),
		Acked: s.Acked, AckedHash: s.AckedHash, FeedVersion: s.FeedVersion, FeedApplied: s.FeedApplied,
		Now: s.Now, Serves: s.Since, Mode: s.Mode.String(), OverrunSum: int64(s.OverrunSum), OverrunWorst: int64(s.OverrunWorst),
	}
	r.OverrunBound = s.OverrunBound()
	for _, b := range s.buckets.sorted() {
		r.Buckets = append(r.Buckets, verify.EdgeBucket{
			ID: b.ID, Account: b.Account, Unit: b.Unit, G: b.G, T: b.T, S: b.S, X: b.X, B: b.B, P: b.P, U: b.U, H: b.H, Allowance: b.Allowance,
		})
	}
	for _, k := range s.sessionKeys() {
		r.Sessions = append(r.Sessions, s.sessions[k].report())
	}
	s.tombs.all(func(t *tombstone) {
		x := verify.EdgeTombstone{Key: t.key, Start: int64(t.start), Sale: t.sale}
		if !t.sale {
			x.In, x.Out, x.Seconds = t.in(), t.out(), int64(t.seconds)
		}
		r.Tombstones = append(r.Tombstones, x)
	})
	for _, key := range sortedKeys(s.reservations) {
		for _, p := range s.reservations[key].Hold {
			r.Reservations = append(r.Reservations, verify.EdgeReservation{Key: key, Bucket: p.Bucket, Held: p.Amount})
		}
	}
	for _, k := range s.sessionKeys() {
		for _, p := range s.sessions[k].Hold {
			r.Reservations = append(r.Reservations, verify.EdgeReservation{Key: k.String(), Bucket: p.Bucket, Held: p.Amount})
		}
	}
	return r
}

func (sess *Session) report() verify.EdgeSession {
	return verify.EdgeSession{
		Key: sess.Key, Subscription: sess.Subscription, Service: sess.Service, Open: sess.Open,
		In: sess.Meter.In, Out: sess.Meter.Out, Seconds: sess.Meter.Seconds,
		CutIn: sess.CutMeter.In, CutOut: sess.CutMeter.Out, CutSeconds: sess.CutMeter.Seconds,
		Cuts: sess.Cuts, Pending: slices.Clone(sess.Pending), PendingOverrun: sess.overrunning(),
		Offering: sess.Offering, Version: sess.Version, Rated: sess.Rating, CutBefore: sess.CutBefore, Parts: sess.parts(),
	}
}

// overrunning is what nothing could pay since the last cut, micro-units.
func (sess *Session) overrunning() int64 {
	var sum money.Amount
	for _, x := range sess.Overruns {
		sum += x.Amount
	}
	return int64(sum)
}

// AccountView is what a region knows of a bucket of an account's. Allowance names
// what the bucket was given for, "" for money; Subscription is whose alone it is.
type AccountView struct {
	Allowance                  string `json:",omitempty"`
	Subscription               string `json:",omitempty"`
	Expires                    int64  `json:",omitempty"` // Unix seconds, 0 = never
	Bucket                     string
	Unit                       journal.Unit
	Available, Held, Uncut     int64
	Granted, Spent, LentUnpaid int64
	Children                   []balance.Child `json:",omitempty"` // what each subscription has used of a pool since it was given

	CreditLimit int64 `json:",omitempty"` // the part of the grants that is credit
	Postpaid    bool  `json:",omitempty"`
	Reclaimed   int64 `json:",omitempty"` // what the centre still asks back for a debt or a lowered limit

	UncountedFees int64 `json:",omitempty"` // unpaid fees and charges that do not count against a usage limit
}

// Net is the customer's own money as the region knows it, negative while credit is in use.
func (v *AccountView) Net() int64 {
	return v.Available + v.Held - v.LentUnpaid - v.Reclaimed - v.CreditLimit - v.UncountedFees
}

// Account returns the account's buckets in charging order, those that are one
// subscription's alone after them. An allowance that pays for nothing under the plan in force has nothing available.
func (s *State) Account(id string) []AccountView {
	var out []AccountView
	add := func(b *balance.Bucket) {
		v := AccountView{Bucket: b.ID, Unit: b.Unit, Expires: b.Expires, Available: b.Available(), Held: b.H, Uncut: b.U, Granted: b.G, Spent: b.S, LentUnpaid: b.Debt()}
		v.CreditLimit, v.Postpaid = b.CreditLimit, b.Postpaid
		if u, ok := s.usageLimitOf(b.ID); ok && b.ReclaimTo < returnAll {
			v.UncountedFees = u.unpaid() + u.Charges
		}
		if b.ReclaimTo < returnAll {
			v.Reclaimed = max(b.ReclaimTo-b.X, 0)
		}
		if b.Made != nil {
			v.Allowance, v.Subscription, v.Children = b.Made.Allowance, b.Made.Subscription, slices.Clone(b.Made.Children)
		}
		out = append(out, v)
	}
	for _, b := range s.bucketsOf(id) {
		add(b)
	}
	for _, sub := range s.subscriptionsOf(id) {
		o := s.inForce(sub, s.seconds())
		for _, b := range s.own[sub.ID] {
			add(b)
			if o != nil && !s.purse(new(charging.Bucket), b, sub, o, 0) {
				out[len(out)-1].Available = 0
			}
		}
	}
	return out
}

// SubscriptionView is a subscription's service state.
type SubscriptionView struct {
	ID, Account, Login, Offering string
	Version                      uint64
	Barred, Terminated, Lapsed   bool
	PaidUntil                    int64
	MovingTo                     string // region that becomes its home, "" = none
	Sessions                     []verify.EdgeSession
	Charged                      money.Amount // by the open sessions, cumulative
	Pauses                       []feed.Pause `json:",omitempty"`
	OverLimit                    bool         `json:",omitempty"` // a fee has exceeded the credit limit
}

// Subscription returns a subscription's service state and open sessions.
func (s *State) Subscription(id string) (SubscriptionView, bool) {
	sub := s.subscriptions.get(id)
	if sub == nil {
		return SubscriptionView{}, false
	}
	v := SubscriptionView{
		ID: sub.ID, Account: sub.Account, Login: sub.Login, Offering: sub.Offering, Version: sub.Version,
		Barred: sub.Barred, Terminated: sub.Terminated, Lapsed: sub.Lapsed, PaidUntil: sub.PaidUntil,
		Pauses: slices.Clone(sub.pauses()), OverLimit: sub.overLimit() && !s.inDebt(sub),
	}
	if m := sub.seldom().move; m != nil {
		v.MovingTo = m.to
	}
	for _, sess := range sub.open() {
		v.Sessions = append(v.Sessions, sess.report())
		v.Charged += sess.Rating.Charged
	}
	slices.SortFunc(v.Sessions, func(a, b verify.EdgeSession) int {
		return cmp.Or(cmp.Compare(a.Key.Start, b.Key.Start), compareSession(a.Key, b.Key))
	})
	return v, true
}
