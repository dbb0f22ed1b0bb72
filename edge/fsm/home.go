package fsm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/routermove"
)

// move is an account's way to another home.
type move struct{ to, order string }

// way is where an account moves to, nil when it stays. All that it has moves together, but
// what had been terminated before: that is closed here.
func (s *State) way(account string) *move {
	for _, sub := range s.subscriptionsOf(account) {
		if way := sub.seldom().move; way != nil || !sub.Terminated {
			return way
		}
	}
	return nil
}

// moves tells whether an account moves: nothing is lent to it then, which only this region
// could be repaid.
func (s *State) moves(account string) bool { return s.way(account) != nil }

// startMove begins to give an account up to another region, with all its subscriptions. It
// returns why that cannot be, or which fixed addresses end with it: they are of this region's
// network.
func (s *State) startMove(sub *Subscription, o *feed.Order) (refused, rest string) {
	subs := s.subscriptionsOf(sub.Account)
	switch {
	case o.To == "" || o.To == s.Region:
		return "region " + s.Region + " is its home", ""
	case sub.seldom().move != nil:
		return "it moves to region " + sub.seldom().move.to + " already", ""
	case len(subs) > feed.MaxMoved:
		return fmt.Sprintf("the account has %d subscriptions, at most %d move together", len(subs), feed.MaxMoved), ""
	}
	for _, x := range subs {
		if len(x.pauses()) > 0 && !x.Terminated {
			return "subscription " + x.ID + " is paused: end the pause, or order the move again after it", ""
		}
	}
	for _, b := range s.allOf(sub.Account) {
		if b.Made == nil && b.Debt() > 0 {
			return fmt.Sprintf("the account owes %d of what it was lent while the region was cut off: order it again, the centre repays what it knows of", b.Debt()), ""
		}
	}
	if n := len(s.serviceState(sub.Account, nil)) + luggageSize(o.ID, subs); n > feed.MaxState/2 { // it may grow until the last session has ended
		return fmt.Sprintf("the account's service state has %d octets, at most %d move", n, feed.MaxState/2), ""
	}
	var addresses []string
	for _, x := range subs {
		if x.Terminated {
			continue
		}
		s.goAlong(x, &move{to: o.To, order: o.ID})
		if x != sub { // whose version the order raises
			x.Version++
		}
		if at := x.seldom().address; at != "" && !routermove.IsOrder(o.ID) {
			addresses = append(addresses, at+" of "+x.ID)
		}
	}
	if more := len(addresses) - maxNamed; more > 0 {
		addresses = append(addresses[:maxNamed], fmt.Sprintf("%d more", more))
	}
	if len(addresses) > 0 {
		rest = "fixed addresses end with it: " + strings.Join(addresses, ", ")
	}
	return "", rest
}

// maxNamed is how many fixed addresses an answer names.
const maxNamed = 20

// goAlong has a subscription move with its account.
func (s *State) goAlong(sub *Subscription, way *move) {
	s.beforeSubscription(sub)
	sub.keeps().move, sub.keeps().over = way, 0
	for _, sess := range sub.open() {
		if s.endsByMove(sub, sess) {
			s.disconnect(sess)
		}
	}
	s.wakeRenewal(sub, s.seconds()+1)
}

// allOf are an account's buckets, with those that are one subscription's alone.
func (s *State) allOf(account string) []*balance.Bucket {
	all := slices.Clone(s.bucketsOf(account))
	for _, sub := range s.subscriptionsOf(account) {
		all = append(all, s.own[sub.ID]...)
	}
	return all
}

// release gives an account up: everything of it is returned, the ledger says its service
// state, and its subscriptions are forgotten. What fell due until now was charged here,
// what falls due later is the next home's. So are the orders that wait for their time: the
// centre gives it those that were not answered.
func (s *State) release(sub *Subscription) {
	way := sub.seldom().move
	for _, id := range sortedKeys(s.waiting) {
		if x := s.subscriptions.get(s.waiting[id].Subscription); x != nil && x.Account == sub.Account {
			s.unawait(id)
		}
	}
	now, brings := s.seconds(), s.pack(sub.Account, way)
	all, ahead := s.allOf(sub.Account), map[string]int64{}
	for _, b := range all {
		if b.Debt() > 0 && s.comesAgain(b) {
			s.settle(b)
			ahead[b.ID] = b.Debt()
		}
		s.unlend(b, sub.ID)
		if b.Made != nil && b.Expires != 0 && b.Expires <= now && b.Available() > 0 {
			s.lapse(b, cmp.Or(b.Made.Subscription, sub.ID), b.Available())
		}
	}
	state := withLuggage(s.serviceState(sub.Account, ahead), brings)
	for _, b := range all {
		s.beforeBucket(b)
		b.ReclaimTo = returnAll
		s.settle(b)
	}
	subs := slices.Clone(s.subscriptionsOf(sub.Account))
	s.emit(journal.Entry{Kind: journal.KindReleased, Account: sub.Account, Subscription: subs[0].ID, Ref: way.order, Detail: way.to, State: state})
	for _, x := range subs {
		s.forgetSubscription(x)
	}
}

// disown keeps only the totals of a bucket that was made for an account when it was here
// before: it comes with the bucket, or with another one in its place.
func (s *State) disown(b *balance.Bucket) {
	if b.Made == nil {
		return
	}
	s.beforeBucket(b)
	of := b.Made.Subscription
	b.Made, b.Allowance = nil, 0
	if of != "" {
		delete(s.own, of)
		s.fileBucket(b)
	}
}

// stateFormat is the first octet of a service state. Format 1 is of one subscription, which it
// does not name; up to format 2 buckets do not say what was used ahead of them, and up to format 3
// only the last offering before is told.
const stateFormat = 4

// luggageFormat is stateFormat with an account's luggage at its end, in JSON.
const luggageFormat = 5

func withLuggage(state []byte, x *luggage) []byte {
	if x == nil {
		return state
	}
	text, _ := json.Marshal(x) // texts and numbers always encode
	w := &canon.Writer{B: state}
	w.B[0] = luggageFormat
	w.Bytes(text)
	return w.B
}

// serviceState is what the next home has to know of an account's subscriptions, in
// canonical form. ahead is what its next periods have to make up for, by bucket.
func (s *State) serviceState(account string, ahead map[string]int64) []byte {
	w := &canon.Writer{}
	w.Byte(stateFormat)
	subs := s.subscriptionsOf(account)
	w.Uvarint(uint64(len(subs)))
	for _, sub := range subs {
		w.String(sub.ID)
		s.appendService(w, sub)
	}
	made := slices.DeleteFunc(s.allOf(account), func(b *balance.Bucket) bool { return b.Made == nil })
	w.Uvarint(uint64(len(made)))
	for _, b := range made {
		w.String(b.ID)
		w.String(string(b.Unit))
		w.Varint(int64(b.Priority))
		w.Varint(b.Expires)
		appendMade(w, b.Made.Moving())
		w.Varint(ahead[b.ID])
	}
	return w.B
}

func (s *State) appendService(w *canon.Writer, sub *Subscription) {
	x := sub.seldom()
	w.String(sub.Offering)
	w.Uvarint(uint64(sub.Held))
	appendFormer(w, x.former)
	w.Varint(x.turbo)
	w.Varint(s.seconds())
	w.Uvarint(sub.Version)
	w.Varint(sub.PaidUntil)
	w.Bool(sub.Barred)
	w.Bool(sub.Lapsed)
	if s.Level < command.LevelPaidDays {
		sub.Contract.Portable().Append(w)
	} else {
		sub.Contract.Moving().Append(w)
	}
	appendNames(w, x.fired)
	appendNames(w, x.had)
	appendCounted(w, x.counted)
	appendGifts(w, x.gifts)
}

// brought is a bucket that another region made, and what was used ahead of it there.
type brought struct {
	*balance.Bucket
	ahead int64
}

// readServiceState reads what serviceState wrote: the subscriptions in the order of their
// rows, nil for one that it does not tell of, and the buckets that were made for the account.
// One that has no row has ended.
func readServiceState(h *feed.Home, t *texts) ([]*Subscription, []brought, *luggage, error) {
	r, rows := canon.NewReader(h.State), h.All()
	format, n := r.Byte(), 1
	switch {
	case format == 1:
	case format > 1 && format <= luggageFormat:
		n = r.Count(20)
	default:
		r.Fail("service state of format %d is not known: upgrade this node", format)
	}
	subs := make([]*Subscription, len(rows))
	for range n {
		at := 0
		if format != 1 {
			id := r.String()
			at = slices.IndexFunc(rows, func(row *feed.Subscription) bool { return row.ID == id })
		}
		sub := readService(r, t, format)
		if at < 0 {
			continue
		}
		if subs[at] != nil {
			r.Fail("subscription %s moved twice", rows[at].ID)
			break
		}
		subs[at] = sub
	}
	var made []brought
	for n := r.Count(8); n > 0; n-- {
		b := brought{Bucket: &balance.Bucket{ID: r.String(), Account: h.Subscription.Account, Unit: journal.Unit(t.one(r.String())), Priority: int(r.Varint()), Expires: r.Varint()}}
		if b.Made = readMade(r, t); b.Made == nil || b.ID == "" || b.Unit == "" {
			r.Fail("bucket %q was made at no region", b.ID)
		}
		if format >= 3 {
			b.ahead = r.Varint()
		}
		if b.ahead < 0 {
			r.Fail("%d were used ahead of bucket %s", b.ahead, b.ID)
		}
		made = append(made, b)
	}
	var brings *luggage
	if format == luggageFormat {
		if err := json.Unmarshal(r.Bytes(), &brings); err != nil {
			r.Fail("its sessions and addresses: %v", err)
		}
	}
	if err := r.Close(); err != nil {
		return nil, nil, nil, fmt.Errorf("service state: %w", err)
	}
	return subs, made, brings, nil
}

func readService(r *canon.Reader, t *texts, format byte) *Subscription {
	sub := &Subscription{Offering: t.one(r.String()), Held: r.Uint32()}
	var x seldom
	if format < 4 {
		x.former = formerOnly(t.one(r.String()), r.Varint())
	} else {
		x.former = readFormer(r, t)
	}
	x.turbo, x.arrived = r.Varint(), r.Varint()
	sub.Version, sub.PaidUntil, sub.Barred, sub.Lapsed = r.Uvarint(), r.Varint(), r.Bool(), r.Bool()
	sub.Contract = contract.Read(r, t.one)
	x.fired, x.had = readNames(r, t), readNames(r, t)
	x.counted, x.gifts = readCounted(r, t), readGifts(r, t)
	if !x.none() {
		*sub.keeps() = x
	}
	return sub
}

// CheckHome reports what keeps this version from serving what a row of Home says.
func CheckHome(h *feed.Home) error {
	_, _, _, err := readServiceState(h, &texts{})
	return err
}

func appendNames(w *canon.Writer, names []string) {
	w.Uvarint(uint64(len(names)))
	for _, name := range names {
		w.String(name)
	}
}

func readNames(r *canon.Reader, t *texts) (names []string) {
	for n := r.Count(1); n > 0; n-- {
		names = append(names, t.one(r.String()))
	}
	return names
}

// applyHome makes this region the home of an account's subscriptions, all at once: what one
// pays may depend on the others. The leases of the account came before.
func (s *State) applyHome(e *feed.Home, ver uint64) {
	if e.Epoch != s.Epoch {
		return
	}
	for _, from := range e.All() {
		switch x := s.subscriptions.get(from.ID); {
		case x == nil:
		case s.Gathering: // by a row of when it was here before
			s.forgetSubscription(x)
		default:
			return
		}
	}
	subs, made, brings, err := readServiceState(e, &s.words)
	invariant.Check(err == nil, "home row in the log: %v", err)
	for i, from := range e.All() {
		sub := subs[i]
		if sub == nil { // it begins here
			s.applySubscription(from, ver)
			continue
		}
		s.beforeSubscription(&Subscription{row: row{ID: from.ID}})
		s.beforeSubscription(s.logins.get(from.Login))
		s.passLogin(from)
		s.noteArrived(from.Login)
		s.setRow(sub, from, ver)
		if sub.Contract.Activated == 0 {
			s.noteFirstDay(from)
		}
		sub.Version++
		s.serveHere(sub)
		s.indexAccount(sub)
		s.logins.put(sub)
		s.spellings.addLogin(sub)
	}
	s.unpack(brings)
	for _, b := range s.allOf(e.Subscription.Account) {
		s.disown(b)
	}
	for _, b := range made {
		if of := b.Made.Subscription; of == "" || s.subscriptions.get(of) != nil {
			s.adoptMade(b)
		}
	}
	for _, sub := range subs {
		if sub != nil {
			s.arriveOverLimit(sub)
			s.arriveWithVolume(sub)
			s.renewSoon(sub)
		}
	}
}

// adoptMade goes on with a bucket that another region made: what it is, not what is in
// it, which is leased like any other. What was used ahead there, which that region gave, is
// lent and spent here, so that the next periods make up for it.
func (s *State) adoptMade(from brought) {
	b := s.buckets.get(from.ID)
	if b == nil {
		b = from.Bucket
		s.beforeBucket(b)
		s.buckets.put(b)
	} else { // a lease of it came before
		s.beforeBucket(b)
		a := s.account(b.Account)
		a.buckets = slices.DeleteFunc(slices.Clone(a.buckets), func(o *balance.Bucket) bool { return o == b })
		b.Made, b.Priority, b.Expires = from.Made, from.Priority, from.Expires
	}
	if s.Level < command.LevelIncluded {
		b.Made.Included = balance.Included{}
	}
	s.fileBucket(b)
	if from.ahead > 0 {
		b.Allowance = charging.MaxValue
		n := b.Borrow(from.ahead)
		b.Expire(n)
		e := journal.Entry{Kind: journal.KindBorrowed, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n, Detail: b.Made.Allowance}
		s.emit(e)
		e.Kind = journal.KindExpired
		s.emit(e)
		s.settle(b)
	}
}

func appendMove(w *canon.Writer, x *seldom) {
	w.Varint(x.arrived)
	w.String(x.moving)
	w.Bool(x.move != nil)
	if x.move != nil {
		w.String(x.move.to)
		w.String(x.move.order)
	}
}

func readMove(r *canon.Reader, x *seldom) {
	x.arrived, x.moving = r.Varint(), r.String()
	if r.Bool() {
		x.move = &move{to: r.String(), order: r.String()}
	}
}
