package fsm

import (
	"encoding/json"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// A plan that charges into debt books what its fees lack as owed, as a postpaid account's are. The centre claims that,
// and its leases say how much the account owes. While the balance is negative the service has an excess: it is
// stopped, and its contract runs on.

// debtRecord, followed by an account, is the key of a debt.
const debtRecord = "debt/"

// Waits in seconds.
const (
	leaseWait = 60  // for the money of a subscription that has just arrived
	debtPoll  = 60  // for the centre's receipt of owed fees
	loanPoll  = 600 // for the link, while offline credit keeps a service running
)

// debt is what an account owes, in micro-units.
type debt struct {
	Epoch     uint64 `json:"e"`
	Claimed   int64  `json:"c,omitempty"` // see feed.Lease.Debt
	Unclaimed int64  `json:"u,omitempty"` // the owed fees that no lease has included yet
	Seq       uint64 `json:"s,omitempty"` // of the newest of those fees
	Leased    bool   `json:"l,omitempty"` // a lease has come after that fee
}

func (s *State) debtOf(account string) (d debt) {
	value, ok := s.records[debtRecord+account]
	if !ok || json.Unmarshal([]byte(value), &d) != nil || d.Epoch != s.Epoch {
		return debt{}
	}
	if d.Leased && s.Acked >= d.Seq {
		d.Unclaimed = 0
	}
	return d
}

func (s *State) putDebt(account string, d debt) {
	if d.Claimed == 0 && d.Unclaimed == 0 {
		if _, had := s.records[debtRecord+account]; had {
			s.dropRecord(debtRecord + account)
		}
		return
	}
	d.Epoch = s.Epoch
	value, _ := json.Marshal(d) // integers always encode
	s.putRecord(debtRecord+account, string(value))
}

// noteDebt takes the debt from a lease that the bucket has not taken yet. The lease may come before the centre's
// receipt of the fees that it includes, so whatever it asks for in addition counts towards them.
func (s *State) noteDebt(b *balance.Bucket, l *feed.Lease) {
	if s.Level < command.LevelIntoDebt || l.Bucket != l.Account+"/cash" {
		return
	}
	d := s.debtOf(l.Account)
	if max(l.ReclaimTo, b.ReclaimTo) < returnAll {
		more := l.ReclaimTo - b.ReclaimTo + l.Debt - d.Claimed + s.suspenseOf(l.Account) - l.InSuspense
		d.Unclaimed -= min(max(more, 0), d.Unclaimed)
	}
	if s.Acked >= d.Seq {
		d.Unclaimed = 0
	}
	d.Claimed, d.Leased = l.Debt, true
	s.putDebt(l.Account, d)
}

// balanceFor is an account's money and credit less all that it owes. Offline credit counts until the link is back.
func (s *State) balanceFor(sub *Subscription, p *contract.Plan) money.Amount {
	d := s.debtOf(sub.Account)
	sum := s.suspenseOf(sub.Account) - d.Claimed - d.Unclaimed
	for _, b := range s.usable(sub.Account, journal.Unit(p.Currency)) {
		sum += b.Available() + b.H
		if b.ReclaimTo < returnAll {
			sum -= max(b.ReclaimTo-b.X, 0)
		}
		if s.Mode != command.Isolated {
			sum -= max(b.Debt()-s.deferred(b), 0)
		}
	}
	return money.Amount(sum)
}

// owe notes what the fees that were just booked lacked. It stops the account's services that a debt stops.
func (s *State) owe(sub *Subscription, lacking int64) {
	d := s.debtOf(sub.Account)
	d.Unclaimed, d.Seq, d.Leased = d.Unclaimed+lacking, s.Seq, false
	s.putDebt(sub.Account, d)
	if !s.deferWalk(sub.Account, reviewDebts) {
		s.reviewDebts(sub.Account, sub)
	}
}

// reviewDebts stops the services of an account that its debt stops, except one.
func (s *State) reviewDebts(account string, except *Subscription) {
	for _, other := range s.subscriptionsOf(account) {
		if other != except && !other.overLimit() {
			s.reviewDebt(other)
		}
	}
}

// inDebt reports whether a prepaid account's service is stopped for debt.
func (s *State) inDebt(sub *Subscription) bool {
	return sub.overLimit() && s.Level >= command.LevelIntoDebt && !postpaid(s.bucketsOf(sub.Account))
}

// debtPlan returns the plan of a subscription whose service follows its account's balance, or nil. A service that is
// stopped for debt stays so on any plan that it changes to.
func (s *State) debtPlan(sub *Subscription) *contract.Plan {
	if s.Level < command.LevelIntoDebt || sub.Terminated {
		return nil
	}
	if o := s.inForce(sub, s.seconds()); o != nil && (o.IntoDebt != "" || s.inDebt(sub)) {
		return s.fees(o)
	}
	return nil
}

// reviewDebt stops or resumes a service by its account's balance.
func (s *State) reviewDebt(sub *Subscription) {
	p := s.debtPlan(sub)
	if p == nil || sub.seldom().move != nil {
		return
	}
	left, running := s.balanceFor(sub, p), sub.Contract.Activated != 0 && sub.Contract.Paused == 0
	switch {
	case sub.overLimit() && left >= 0:
		s.endExcess(sub)
		s.noteStop(sub, 0)
	case !sub.overLimit() && running && p.StopsAt(left):
		s.beforeSubscription(sub)
		s.stopOverLimit(sub, int64(-left))
		s.noteStop(sub, -left)
	}
	if d := s.debtOf(sub.Account); d.Leased && d.Unclaimed > 0 {
		s.wakeRenewal(sub, s.seconds()+debtPoll)
	}
	if b := s.cashOf(sub.Account); b != nil && b.Debt() > 0 && !sub.overLimit() {
		s.wakeRenewal(sub, s.seconds()+loanPoll)
	}
}

// noteStop lets the centre know of a stop or a restart, for which no money may have moved here.
func (s *State) noteStop(sub *Subscription, owes money.Amount) {
	s.emit(journal.Entry{
		Kind: journal.KindNotice, Account: sub.Account, Subscription: sub.ID, Ref: journal.DebtNotice, Quantity: int64(owes),
	})
}

// awaitsLease postpones the fees that could go into debt, because a subscription arrives before its account's money.
func (s *State) awaitsLease(sub *Subscription, p *contract.Plan, now int64) bool {
	until := max(sub.Contract.Bought, sub.seldom().arrived) + leaseWait
	if p.IntoDebt == "" || now >= until || s.cashOf(sub.Account) != nil {
		return false
	}
	s.wakeRenewal(sub, until)
	return true
}
