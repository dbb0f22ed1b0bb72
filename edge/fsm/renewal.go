package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// maxBill bounds the charges of one subscription that one look at it executes; the
// next tick goes on.
const maxBill = 64

// renewFees charges what has fallen due, keyed (subscription, component, start): of one
// instant all or nothing, but what was used in arrears. What cannot be paid lapses: sessions
// are cut off, and new credit tries again.
func (s *State) renewFees(sub *Subscription) {
	now := s.seconds()
	s.refundPaused(sub)
	if sub.Terminated || now == 0 {
		return
	}
	if sub.stopped() {
		s.minimumsInPause(sub)
		return
	}
	s.beforeSubscription(sub)
	s.bought(sub, now)
	o := s.inForce(sub, now)
	if o == nil {
		if versions := s.offerings[sub.Offering]; len(versions) > 0 { // it was sold before it begins
			first := slices.MinFunc(versions, func(a, b *version) int { return cmp.Compare(a.ValidFrom, b.ValidFrom) })
			s.wakeRenewal(sub, first.ValidFrom)
		}
		return
	}
	p := s.fees(o)
	if _, waits := s.firstDayOf(sub); waits && !s.startEarlier(sub, o) {
		return
	}
	s.activate(sub, p, now)
	if s.awaitsLease(sub, p, now) {
		return
	}
	s.minimums(sub, o, now-s.Policy.StaleAfter)
	if sub.feesStopped() {
		s.recover(sub, p, now)
		return
	}
	if s.postponed(sub, p, now) {
		return
	}
	next, bill := sub.Contract.Clone(), []contract.Charge(nil)
	more, ok := s.bill(sub, p, next, &bill, now, true)
	switch {
	case !ok:
		return
	case len(bill) > 0 && !s.payBill(sub, p, bill):
		s.payUsed(sub, p, bill)
		sub.Lapsed = true
		p.Lapse(&sub.Contract, bill[0].Due)
		s.disconnectAll(sub)
		s.retryLater(sub, p, bill[0].Due)
	case len(bill) > 0:
		sub.Contract = *next
		sub.Version++
	}
	s.rest(sub, p, more)
}

// rest notes until when the subscription has paid, and looks at it again then. Of one that is
// served the ledger says from when fees in arrears are counted: an epoch may end before they
// are charged.
func (s *State) rest(sub *Subscription, p *contract.Plan, more bool) {
	sub.PaidUntil = sub.Contract.PaidUntil(p)
	if sub.feesStopped() {
		return
	}
	p.Begun(&sub.Contract, func(component string, at int64) {
		s.emit(journal.Entry{Kind: journal.KindBegun, Account: sub.Account, Subscription: sub.ID, Ref: feeRef(sub.ID, component, at)})
	})
	if at, ok := p.Due(&sub.Contract); more || ok {
		s.wakeRenewal(sub, max(at, s.seconds()+1))
	}
}

// recover tries again to pay what a lapsed subscription owes: what it used in
// arrears, and what begins now.
func (s *State) recover(sub *Subscription, p *contract.Plan, now int64) {
	next, bill := sub.Contract.Clone(), []contract.Charge(nil)
	_, ok := s.bill(sub, p, next, &bill, now, false)
	if !ok {
		return
	}
	p.Resume(next, now)
	more, ok := s.bill(sub, p, next, &bill, now, false)
	if !ok {
		return
	}
	if !s.payBill(sub, p, bill) {
		s.payUsed(sub, p, bill)
		if p.WholePeriods {
			p.Lapse(&sub.Contract, now)
		}
		s.retryLater(sub, p, now)
		return
	}
	sub.Contract, sub.Lapsed = *next, sub.overLimit()
	if len(bill) > 0 {
		sub.Version++
	}
	s.rest(sub, p, more)
}

// retryLater sets the timer of a subscription that could not pay at an instant, for the first day on which it can.
func (s *State) retryLater(sub *Subscription, p *contract.Plan, failed int64) {
	if s.Level < command.LevelRetry {
		return
	}
	if at, ok := p.Affordable(&sub.Contract, s.facts(sub, p), s.moneyFor(sub, p), failed); ok {
		s.wakeRenewal(sub, max(at, s.seconds()+1))
	}
}

// moneyFor is what the account has for a plan's fees, without offline credit.
func (s *State) moneyFor(sub *Subscription, p *contract.Plan) (sum money.Amount) {
	for _, b := range s.usable(sub.Account, journal.Unit(p.Currency)) {
		sum += money.Amount(b.Available())
	}
	return sum + money.Amount(s.suspenseOf(sub.Account))
}

// reviewStopped applies the rules of feature level 9 to the services that stopped below it.
func (s *State) reviewStopped() {
	for at := uint64(0); at < done; {
		at = s.subscriptions.some(at, func(sub *Subscription) {
			switch k := &sub.Contract; {
			case sub.Terminated || k.Activated == 0:
			case sub.Barred && k.Paused == 0:
				s.beforeSubscription(sub)
				k.Pause(k.Activated)
			case sub.feesStopped():
				s.wakeRenewal(sub, s.seconds()+1)
			}
		})
	}
}

// payUsed pays of a bill for which there is not enough what was used in arrears, fee by
// fee, up to the one that cannot be paid.
func (s *State) payUsed(sub *Subscription, p *contract.Plan, bill []contract.Charge) {
	for range p.Used(bill) {
		next := sub.Contract.Clone()
		c, due, err := p.Next(next, s.facts(sub, p), s.seconds())
		if err != nil || !due {
			return
		}
		p.Take(next, &c)
		if !s.payBill(sub, p, []contract.Charge{c}) {
			return
		}
		sub.Contract = *next
		sub.Version++
	}
}

// resume goes on with a contract whose bar was lifted: what passed meanwhile is not
// owed.
func (s *State) resume(sub *Subscription) {
	if sub.stopped() {
		return
	}
	if sub.Contract.Activated == 0 {
		s.renewSoon(sub)
		return
	}
	lapsed := sub.Lapsed
	sub.Lapsed = true // until what begins now is paid
	s.renewSoon(sub)
	if sub.Lapsed && !lapsed {
		s.disconnectAll(sub)
	}
}

// facts are what promotions ask about a subscription.
func (s *State) facts(sub *Subscription, p *contract.Plan) *contract.Facts {
	f := &contract.Facts{BirthMonth: int(sub.birthday / 100), BirthDay: int(sub.birthday % 100), Left: s.leftOf(p.Offering)}
	f.Discounts = s.discountsOf(sub)
	f.Volume = s.volumeOf(sub, p)
	if sub.cutOver != 0 && sub.Contract.Rest > s.seconds() && p.ID == sub.Offering {
		if then := s.inForce(sub, int64(sub.cutOver)); then != nil {
			f.Imported = then.Offering
		}
	}
	if f.Left == nil && p.Since != 0 { // the version before may still charge, with its own promotions
		if before := s.offeringVersion(p.ID, sub.Contract.Version); before != nil {
			f.Left = s.leftOf(before.Offering)
		}
	}
	if x := s.indexFor(sub); x != nil {
		s.addAccountFacts(f, x, sub, p.ID)
		return f
	}
	for _, other := range s.subscriptionsOf(sub.Account) {
		if other != sub && other.Offering == p.ID {
			f.Others = append(f.Others, &other.Contract)
		}
		if !other.Terminated {
			f.Holds = s.appendHeld(f.Holds, other.Offering)
		}
	}
	return f
}

// appendHeld adds an offering to those that an account holds. A company's own price also counts as its plan.
func (s *State) appendHeld(holds []string, offering string) []string {
	if o := s.offeringAt(offering, s.seconds()); o != nil && o.PriceOf != "" {
		return append(holds, offering, o.PriceOf)
	}
	return append(holds, offering)
}

// unpaid tells whether a subscription is not served because something that fell due
// was not paid.
func (sub *Subscription) unpaid(o *version) bool {
	return sub.Lapsed || sub.Contract.Activated == 0 && o.Charged()
}

// renewSoon looks at a subscription's charges now, or at the first tick of a region
// that has no time yet or does not have all that its epoch begins with.
func (s *State) renewSoon(sub *Subscription) {
	if s.Now == 0 || s.Gathering {
		s.wakeRenewal(sub, 1)
		return
	}
	s.renewAll(sub)
}

// renewAll charges what has fallen due and gives allowances anew. What fees have left of money may
// have come to a threshold.
func (s *State) renewAll(sub *Subscription) {
	s.renewWith(sub, s.renew)
	s.awaitStandby(sub)
}

func (s *State) renewWith(sub *Subscription, charge func(*Subscription)) {
	before, lapsed := sub.Version, sub.Lapsed
	charge(sub)
	s.reviewDebt(sub)
	s.giveAllowances(sub, sub.Version != before || lapsed)
	if o := s.inForce(sub, s.seconds()); o != nil && sub.Version != before && len(o.Thresholds) > 0 {
		s.notice(sub, o)
	}
}
