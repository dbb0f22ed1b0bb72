package fsm

import (
	"meridian/edge/balance"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
)

func (f *Frozen) appendBucket(w *canon.Writer, id string) {
	b := f.s.buckets.get(id)
	w.String(b.ID)
	w.String(b.Account)
	w.String(string(b.Unit))
	for _, v := range [...]int64{int64(b.Priority), b.Expires, b.G, b.T, b.S, b.X, b.B, b.P, b.U, b.H, b.Allowance, b.ReclaimTo, b.Wanted} {
		w.Varint(v)
	}
	appendMade(w, b.Made)
	w.Uvarint(b.Row)
	if f.form >= 10 {
		w.Varint(b.CreditLimit)
		w.Bool(b.Postpaid)
	}
}

func (f *Frozen) appendSubscription(w *canon.Writer, id string) {
	s := f.s
	sub := s.subscriptions.get(id)
	x := sub.seldom()
	for _, v := range [...]string{sub.ID, sub.Account, sub.Login, sub.secrets[:sub.password], sub.secrets[sub.password:], sub.sold(), sub.Offering} {
		w.String(v)
	}
	for _, v := range [...]bool{sub.ended, sub.Barred, sub.Terminated, sub.Lapsed, s.logins.get(sub.Login) == sub} {
		w.Bool(v)
	}
	w.Uvarint(sub.Version)
	appendFormer(w, x.former)
	w.Varint(sub.PaidUntil)
	w.Varint(sub.wake)
	sub.Contract.Append(w)
	w.Uvarint(uint64(len(x.fired)))
	for _, name := range x.fired {
		w.String(name)
	}
	w.Uvarint(sub.Row)
	appendCounted(w, x.counted)
	w.Uvarint(uint64(sub.Held))
	w.Uvarint(uint64(len(x.had)))
	for _, name := range x.had {
		w.String(name)
	}
	w.Varint(x.quiet)
	w.Uvarint(x.over)
	w.Varint(x.turbo)
	appendGifts(w, x.gifts)
	appendMove(w, &x)
	w.Varint(x.overdue)
	w.String(x.address)
	packed := uint64(sub.birthday) | uint64(x.speedCap)<<16 // few have a cap, so it takes no byte of its own
	if sub.cutOver == 0 {
		w.Uvarint(packed)
	} else {
		w.Uvarint(packed | hasCutOver)
		w.Uvarint(uint64(sub.cutOver))
	}
	if f.form >= 10 {
		appendPauses(w, x.pauses)
		w.Varint(x.excess.amount)
		w.Uvarint(x.excess.seq)
	}
}

// loadInGroups reads n items, and files those of a group once warm has read where they go: a million of
// them would wait for the memory one by one (see Warm).
func loadInGroups[T any](n int, read func() T, warm func([]T), file func(T)) {
	group := make([]T, 0, WarmBatch)
	for ; n > 0; n-- {
		if group = append(group, read()); len(group) < WarmBatch && n > 1 {
			continue
		}
		warm(group)
		for _, item := range group {
			file(item)
		}
		group = group[:0]
	}
}

func (s *State) loadBuckets(r *canon.Reader, t *texts, format byte) {
	read := func() *balance.Bucket { return readBucket(r, t, format) }
	loadInGroups(r.Count(16), read, s.warmBuckets, func(b *balance.Bucket) {
		b.Account = s.account(b.Account).id // one text for all, also for those that are one subscription's
		s.buckets.put(b)
		s.fileBucket(b)
		s.count(b)
		if b.Wanted > b.G {
			s.asked(b)
		}
	})
}

func readBucket(r *canon.Reader, t *texts, format byte) *balance.Bucket {
	b := &balance.Bucket{ID: t.keep(string(r.View())), Account: r.String(), Unit: journal.Unit(t.read(r)), Priority: int(r.Varint())}
	for _, p := range [...]*int64{&b.Expires, &b.G, &b.T, &b.S, &b.X, &b.B, &b.P, &b.U, &b.H, &b.Allowance, &b.ReclaimTo, &b.Wanted} {
		*p = r.Varint()
	}
	if format >= 4 {
		b.Made = readMade(r, t)
		b.Row = r.Uvarint()
	} else {
		b.Row = versionOf(&t.leases, b.ID)
	}
	if format >= 10 {
		b.CreditLimit, b.Postpaid = r.Varint(), r.Bool()
	}
	return b
}

// loaded is a subscription of a dump.
type loaded struct {
	*Subscription
	ownsLogin bool
}

func (s *State) loadSubscriptions(r *canon.Reader, t *texts, format byte) {
	read := func() loaded { return s.readSubscription(r, t, format) }
	loadInGroups(r.Count(15), read, s.warmSubscriptions, func(sub loaded) {
		s.subscriptions.put(sub.Subscription)
		if sub.Lapsed {
			s.lack(s.bucketsOf(sub.Account), 1)
		}
		if sub.ownsLogin {
			s.logins.put(sub.Subscription)
			s.spellings.addLogin(sub.Subscription)
		}
		s.indexAccount(sub.Subscription)
	})
}

func (s *State) readSubscription(r *canon.Reader, t *texts, format byte) loaded {
	sub := &Subscription{row: row{ID: t.keep(string(r.View())), Account: r.String(), Login: t.keep(string(r.View()))}}
	sub.readSecrets(r, format >= 2)
	sold := t.read(r)
	sub.Offering = t.read(r)
	var x seldom
	previous := ""
	if format < 7 {
		previous = t.read(r)
	}
	var ownsLogin bool
	for _, p := range [...]*bool{&sub.ended, &sub.Barred, &sub.Terminated, &sub.Lapsed, &ownsLogin} {
		*p = r.Bool()
	}
	if sub.Version = r.Uvarint(); format < 7 {
		x.former = formerOnly(previous, r.Varint())
	} else {
		x.former = readFormer(r, t)
	}
	sub.PaidUntil = r.Varint()
	if wake := r.Varint(); wake != 0 {
		s.wakeRenewal(sub, wake)
	}
	if format >= 4 {
		sub.Contract = contract.Read(r, t.one)
		for m := r.Count(1); m > 0; m-- {
			x.fired = append(x.fired, t.read(r))
		}
		sub.Row = r.Uvarint()
		x.counted = readCounted(r, t)
		sub.Held = r.Uint32()
		for m := r.Count(1); m > 0; m-- {
			x.had = append(x.had, t.read(r))
		}
	} else {
		sub.Row = versionOf(&t.subscriptions, sub.ID)
	}
	if format >= 5 {
		x.quiet, x.over, x.turbo = r.Varint(), r.Uvarint(), r.Varint()
		x.gifts = readGifts(r, t)
		readMove(r, &x)
		if format >= 6 {
			x.overdue = r.Varint()
			x.address = r.String()
			packed := r.Uvarint()
			sub.birthday, x.speedCap = uint16(packed), int64((packed&^hasCutOver)>>16)
			if packed&hasCutOver != 0 {
				sub.cutOver = r.Uint32()
			}
		}
		if format >= 10 {
			x.pauses, x.excess = readPauses(r), excess{amount: r.Varint(), seq: r.Uvarint()}
		}
	} else if sub.Terminated {
		s.wakeRenewal(sub, 1)
	}
	if !x.none() {
		*sub.keeps() = x
	}
	sub.setSold(sold)
	return loaded{sub, ownsLogin}
}
