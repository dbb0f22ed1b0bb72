package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/balance"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// gift is what a promotion gave for a payment: what is known of it when the payment is
// taken back.
type gift struct {
	payment   string       // or feed.Newcomer
	at        int64        // when it was paid, Unix seconds; 0 of what an older build gave
	paid      money.Amount // the payment
	promotion string       // "name (id)", as its entry says
	bucket    string
	amount    int64
	asked     int64 // of it, so far, because the payment was taken back
}

// A subscription remembers what it was given for as long as a payment may be taken back. Who
// has had maxGifts by then is given no more: one that was forgotten could be kept by taking
// its payment back.
const (
	maxGifts = 600
	giftLife = 540 * 86400 // seconds
)

// gifts are those of a subscription that may still have to be taken back.
func (s *State) gifts(sub *Subscription) []gift {
	return slices.DeleteFunc(slices.Clone(sub.seldom().gifts), func(g gift) bool { return g.at != 0 && g.at+giftLife <= s.seconds() })
}

// topUp gives what a promotion gives for a payment of an account: to the first of its
// subscriptions, by id, to which the promotions of its offering give something. It
// returns why nothing was given, or "". The promotion must run at the time of the
// payment; the offering is the one in force now. A newcomer's payment brings something to
// who brought him, and to himself, the same way.
func (s *State) topUp(o *feed.Order, account string) string {
	kind := o.Action.Gives()
	if s.giftsOf(account, o.Payment) != nil {
		return "a bonus was given for payment " + o.Payment
	}
	why := "no promotion of the account's offerings gives anything for " + o.Amount.String()
	for _, sub := range s.subscriptionsOf(account) {
		if sub.Contract.Activated == 0 { // it came with the payment, or with the epoch: this second
			s.renew(sub)
		}
		v := s.inForce(sub, s.seconds())
		if v == nil || sub.Terminated || sub.Contract.Activated == 0 {
			continue
		}
		k, f := sub.Contract.Clone(), s.facts(sub, v.contract())
		list, err := v.contract().Bonuses(k, f, kind, o.NotBefore, o.Amount)
		if err != nil || len(list) == 0 {
			if dry := s.dryBonus(v, kind); dry != "" {
				why = dry
			}
			continue
		}
		if why = s.mayGive(sub, v, list); why != "" {
			continue
		}
		s.beforeSubscription(sub)
		sub.Contract = *k
		for _, b := range list {
			s.give(sub, v, b, o)
		}
		s.freed(account)
		s.renewSoon(sub)
		return ""
	}
	return why
}

// stands tells from when on a bonus for a newcomer can be given: once his payment has stood
// for as long as the account's promotions ask. A part of it that is taken back earlier waits
// for the bonus.
func (s *State) stands(o *feed.Order) (from int64) {
	sub := s.subscriptions.get(o.Subscription)
	switch {
	case sub == nil || !o.Action.OfBonus():
		return 0
	case o.Action == feed.ActionTakeBack:
		if w, waits := s.waiting[feed.BonusOrder(o.Payment)]; waits && o.Amount < w.Amount {
			return max(w.wake, s.seconds()+1)
		}
		return 0
	}
	for _, sub := range s.subscriptionsOf(sub.Account) {
		v := s.inForce(sub, s.seconds())
		if v == nil || sub.Terminated {
			continue
		}
		for i := range v.Promotions {
			if p := &v.Promotions[i]; p.Kind == o.Action.Gives() && p.Runs(o.NotBefore) {
				from = max(from, o.NotBefore+int64(p.Days)*86400)
			}
		}
	}
	return from
}

// mayGive returns why bonuses cannot be given, or "": all are, or none.
func (s *State) mayGive(sub *Subscription, v *version, list []contract.Bonus) string {
	if have := len(s.gifts(sub)); have+len(list) > maxGifts {
		return fmt.Sprintf("subscription %s has had %d bonuses within %d days, whose payments may still be taken back", sub.ID, have, giftLife/86400)
	}
	sum := money.Amount(0)
	for _, x := range list {
		n, err := money.Add(sum, x.Amount)
		if err != nil || n > tariff.MaxPrice {
			return "the bonus would be more than " + tariff.MaxPrice.String()
		}
		sum = n
	}
	for _, x := range list {
		b := s.giftBucket(sub, v, x.Gives)
		switch {
		case b == nil && x.Gives == tariff.MoneyBalance:
			return "the account has no money leased here"
		case b != nil && (b.T > charging.MaxValue-int64(sum) || b.Available()+b.H > charging.MaxValue-int64(sum)):
			return "balance " + b.ID + " would have too much"
		}
	}
	return ""
}

// giftBucket is where a bonus goes: to the account's money that has no end, or to the
// allowance's own; nil when it is not there.
func (s *State) giftBucket(sub *Subscription, v *version, gives string) *balance.Bucket {
	if gives != tariff.MoneyBalance {
		return s.allowanceBucket(sub, v.Allowance(gives))
	}
	usable := s.usable(sub.Account, journal.Unit(v.Currency))
	if i := slices.IndexFunc(usable, func(b *balance.Bucket) bool { return b.Expires == 0 && b.Made == nil }); i >= 0 {
		return usable[i]
	}
	return nil
}

// give credits one bonus by an entry, and remembers it.
func (s *State) give(sub *Subscription, v *version, x contract.Bonus, o *feed.Order) {
	e := journal.Entry{Kind: journal.KindBonus, Amount: int64(x.Amount), Ref: o.Payment, Detail: fmt.Sprintf("%s (%s)", x.Name, x.Promotion)}
	if a := v.Allowance(x.Gives); a != nil {
		e.Bucket = s.add(sub, v, a, e)
	} else {
		b := s.giftBucket(sub, v, x.Gives)
		s.beforeBucket(b)
		b.Take(e.Amount)
		e.Account, e.Subscription, e.Bucket, e.Unit = sub.Account, sub.ID, b.ID, b.Unit
		s.emit(e)
	}
	s.draw(sub, v.Offering, e.Ref, []rating.Reduction{{Promotion: x.Promotion, Name: x.Name, Amount: x.Amount}})
	sub.keeps().gifts = append(s.gifts(sub), gift{payment: o.Payment, at: o.NotBefore, paid: o.Amount, promotion: e.Detail, bucket: e.Bucket, amount: e.Amount})
}

// giftsOf are an account's subscription's gifts for a payment, nil when there are none.
func (s *State) giftsOf(account, payment string) *Subscription {
	for _, sub := range s.subscriptionsOf(account) {
		if slices.ContainsFunc(sub.seldom().gifts, func(g gift) bool { return g.payment == payment }) {
			return sub
		}
	}
	return nil
}

// takeBack takes of a payment's bonus the part that was taken back of the payment in
// all, which is the order's amount, as far as it is neither spent nor held. It returns
// why it cannot, or what is left of it with the subscriber.
func (s *State) takeBack(o *feed.Order, account string) (refused, rest string) {
	if s.forgo(o.Payment, "the payment was taken back") {
		return "", "nothing had been given yet"
	}
	sub := s.giftsOf(account, o.Payment)
	if sub == nil {
		return fmt.Sprintf("no bonus for payment %s is known here", o.Payment), ""
	}
	s.beforeSubscription(sub)
	gifts := slices.Clone(sub.seldom().gifts)
	sub.keeps().gifts = gifts
	left := int64(0)
	for i := range gifts {
		g := &gifts[i]
		if g.payment != o.Payment {
			continue
		}
		keep, err := money.MulDiv(g.amount, int64(max(g.paid-o.Amount, 0)), int64(g.paid), money.Floor)
		if err != nil {
			s.Anomalies++ // both are bounded where they enter
			continue
		}
		ask := g.amount - keep - g.asked
		if ask <= 0 {
			continue
		}
		g.asked += ask
		left += ask - s.takeGift(sub, g, ask)
	}
	if left > 0 {
		rest = money.Amount(left).String() + " of the bonus is spent or held and stays"
	}
	return "", rest
}

// forgo ends the order of a bonus that waits, and tells whether there was one.
func (s *State) forgo(of, why string) bool {
	w, waits := s.waiting[feed.BonusOrder(of)]
	if waits {
		s.unawait(w.ID)
		s.answer(&w.Order, "refused: "+why)
	}
	return waits
}

// takeGift takes up to n of a gift out of its bucket, and returns how much.
func (s *State) takeGift(sub *Subscription, g *gift, n int64) int64 {
	b := s.buckets.get(g.bucket)
	if b == nil {
		return 0
	}
	if n = min(n, b.Available()); n <= 0 {
		return 0
	}
	s.beforeBucket(b)
	b.Expire(n)
	s.emit(journal.Entry{Kind: journal.KindBonusBack, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: n, Ref: g.payment, Detail: g.promotion})
	return n
}

func appendGifts(w *canon.Writer, gifts []gift) {
	w.Uvarint(uint64(len(gifts)))
	for i := range gifts {
		g := &gifts[i]
		w.String(g.payment)
		if g.at == 0 {
			w.Varint(int64(g.paid))
		} else { // older builds wrote no time: it stands behind the payment's opposite
			w.Varint(-int64(g.paid))
			w.Varint(g.at)
		}
		w.String(g.promotion)
		w.String(g.bucket)
		w.Varint(g.amount)
		w.Varint(g.asked)
	}
}

func readGifts(r *canon.Reader, t *texts) (gifts []gift) {
	for n := r.Count(6); n > 0; n-- {
		g := gift{payment: r.String(), paid: money.Amount(r.Varint())}
		if g.paid < 0 {
			if g.paid, g.at = -g.paid, r.Varint(); g.at == 0 {
				r.Fail("gift for payment %s has no time", g.payment)
			}
		}
		g.promotion, g.bucket, g.amount, g.asked = t.one(r.String()), r.String(), r.Varint(), r.Varint()
		gifts = append(gifts, g)
	}
	return gifts
}
