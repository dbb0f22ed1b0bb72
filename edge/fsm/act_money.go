package fsm

import (
	"fmt"
	"slices"
	"strings"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
)

// Emergency credit and vouchers are loans, like the offline allowance, except that the region lends at once and holds
// off repayment. A grant ends that for its amount, since the centre's money then takes the loan's place.

// Keys of the records, each followed by a bucket.
const (
	voucherLoan = "loan/voucher/"
	creditLoan  = "loan/credit/"
)

// voucherGrace is how long a voucher's loan outlasts the centre's receipt of it, in seconds. The payment's grant usually
// ends it within seconds, but there is no grant if the payment settles a debt.
const voucherGrace = 600

// loan is the part of a bucket's debt that is not repaid yet although the bucket has money.
type loan struct {
	amount int64
	until  int64  // Unix seconds
	seq    uint64 // of a voucher's entry, until the centre has it
}

// actOnMoney executes emergency credit and vouchers. sub is nil if the action names no subscription.
func (s *State) actOnMoney(a *local.Action, sub *Subscription) (_ command.Result, known bool) {
	switch {
	case a.Kind == local.EmergencyCredit && sub != nil:
		return s.giveCredit(a, sub), true
	case a.Kind == local.Voucher && sub != nil:
		return s.redeem(a, sub), true
	case a.Kind == local.VoucherClaim && a.Account != "":
		return s.claimVoucher(a), true
	}
	return command.Result{}, false
}

// cashOf returns the bucket that an account's payments go to, or nil if the region cannot lend to it.
func (s *State) cashOf(account string) *balance.Bucket {
	if b := s.buckets.get(account + "/cash"); b != nil && b.ReclaimTo < returnAll {
		return b
	}
	return nil
}

func (s *State) loanAt(key string) (l loan) {
	value, ok := s.records[key]
	if !ok {
		return l
	}
	var epoch uint64
	if _, err := fmt.Sscan(value, &epoch, &l.amount, &l.until, &l.seq); err != nil || epoch != s.Epoch {
		return loan{}
	}
	return l
}

func (s *State) putLoan(key string, l loan) {
	if l.amount == 0 {
		s.dropRecord(key)
		return
	}
	s.putRecord(key, fmt.Sprint(s.Epoch, l.amount, l.until, l.seq))
}

// deferred is how much of a bucket's debt is not to be repaid yet.
func (s *State) deferred(b *balance.Bucket) int64 {
	if b.Debt() == 0 {
		return 0
	}
	return s.loanAt(voucherLoan+b.ID).amount + s.loanAt(creditLoan+b.ID).amount
}

// returnAsked returns what the centre asks back, except emergency credit: that is for service, and not for older debts.
func (s *State) returnAsked(b *balance.Bucket) int64 {
	if b.Debt() > 0 {
		defer b.Release(b.Hold(s.loanAt(creditLoan + b.ID).amount))
	}
	return b.Return()
}

// endCredit withdraws the emergency credit of an account whose subscriptions have all ended.
func (s *State) endCredit(account string) {
	b := s.cashOf(account)
	if b == nil || s.deferred(b) == 0 || slices.ContainsFunc(s.subscriptionsOf(account), func(sub *Subscription) bool { return !sub.Terminated }) {
		return
	}
	s.dropRecord(creditLoan + b.ID)
	s.settle(b)
}

// shorten makes up to n of a loan repayable, and returns the rest of n.
func (s *State) shorten(key string, n int64) int64 {
	l := s.loanAt(key)
	taken := min(l.amount, n)
	if taken > 0 {
		l.amount -= taken
		s.putLoan(key, l)
	}
	return n - taken
}

// replaceLoans lets a grant of n take the place of loans.
func (s *State) replaceLoans(b *balance.Bucket, n int64) {
	if b.Debt() > 0 {
		s.shorten(creditLoan+b.ID, s.shorten(voucherLoan+b.ID, n))
	}
}

// lend writes an action and the loan of its amount, and restarts what waited for money. The action comes first: a
// ledger that ends between the two then owes the customer a voucher, and not the other way round.
func (s *State) lend(a *local.Action, b *balance.Bucket, key string, until int64) {
	s.writeAction(a)
	s.beforeBucket(b)
	b.B += int64(a.Amount)
	s.emit(journal.Entry{Kind: journal.KindBorrowed, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: int64(a.Amount), Ref: a.ID})
	s.putLoan(key, loan{amount: s.loanAt(key).amount + int64(a.Amount), until: until, seq: s.Seq})
	s.wakeRecord(key, until)
	s.settle(b)
	free := b.Available()
	for _, sub := range s.subscriptionsOf(b.Account) {
		if sub.overLimit() && sub.rare.excess.amount <= free && s.debtPlan(sub) == nil {
			free -= sub.rare.excess.amount
			s.endExcess(sub)
		}
		if sub.Lapsed || sub.PaidUntil == 0 {
			s.renewSoon(sub)
		}
		s.wakeGarden(sub)
	}
}

// moneyDue ends a loan, or forgets a voucher that has expired.
func (s *State) moneyDue(key string) {
	l := s.loanAt(key)
	bucket, ofVoucher := strings.CutPrefix(key, voucherLoan)
	if ofVoucher && l.amount > 0 && (l.seq != 0 || s.Mode != command.Connected) {
		if s.Acked >= l.seq {
			l.seq = 0
		}
		l.until = s.seconds() + voucherGrace
		s.putLoan(key, l)
		s.wakeRecord(key, l.until)
		return
	}
	s.dropRecord(key)
	if l.amount > 0 {
		s.settle(s.buckets.get(strings.TrimPrefix(bucket, creditLoan)))
	}
}

// Deferring reports whether an account has emergency credit or a voucher whose repayment is held off.
func (s *State) Deferring(account string) bool {
	b := s.cashOf(account)
	return b != nil && s.deferred(b) > 0
}
