package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Quote returns what an order would charge and refund if it were executed now. It is not ok for an unknown
// subscription, offering or action. It changes nothing.
func (s *State) Quote(req feed.QuoteRequest) (q contract.Quote, ok bool) {
	sub := s.subscriptions.get(req.Subscription)
	if sub == nil || sub.Terminated {
		return q, false
	}
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return q, false
	}
	var err error
	switch x := s.position(sub, o); req.Action {
	case feed.ActionUnbar:
		q, err = x.Resume()
	case feed.ActionRenew:
		q, err = x.RenewEarly()
	case feed.ActionTerminate:
		q, err = x.Cancel()
	case feed.ActionChange:
		to := s.offeringAt(req.Offering, s.seconds())
		if to == nil {
			return q, false
		}
		x.Sold = req.Promotion
		q, err = x.Change(s.announce(s.fees(to), to.Version, x.Now))
	default:
		return q, false
	}
	return q, err == nil
}

func (s *State) position(sub *Subscription, o *version) contract.Position {
	x := contract.Position{Plan: s.fees(o), State: &sub.Contract, Unpaid: sub.feesStopped(), Barred: sub.stopped(), Now: s.seconds()}
	if x.State.Version == 0 {
		x.State = x.State.Clone()
	}
	s.follow(sub, x.State, s.announce(x.Plan, sub.Held, x.Now))
	x.Earlier = s.earlierOf(sub)
	x.Money = s.moneyFor(sub, x.Plan)
	x.Debt = max(x.Money-s.balanceFor(sub, x.Plan), 0)
	x.Facts = func(p *contract.Plan) *contract.Facts {
		f := s.facts(sub, p)
		if p.ID == o.ID {
			return f
		}
		for _, id := range []string{o.ID, o.PriceOf} { // after the change the account holds p in place of o
			if i := slices.Index(f.Holds, id); i >= 0 {
				f.Holds = slices.Delete(f.Holds, i, i+1)
			}
		}
		f.Holds = append(f.Holds, p.ID, p.PriceOf)
		return f
	}
	return x
}

func (s *State) allowanceSize(bucket string) int64 {
	if b := s.buckets.get(bucket); b != nil && b.Made != nil {
		return b.Made.Given
	}
	return 0
}

// standingView reports whether a login to the subscription's main service would be accepted. It changes nothing.
func (s *State) standingView(sub *Subscription) *feed.Standing {
	out := &feed.Standing{Offering: sub.Offering, PaidUntil: sub.PaidUntil, Granted: map[string]int64{}, Pauses: slices.Clone(sub.pauses())}
	_, _, reason := s.standing(sub)
	out.Blocked = blockedBy(reason)
	o := s.inForce(sub, s.seconds())
	if o == nil || sub.Terminated {
		return out
	}
	out.Version = o.Version
	if q, err := s.position(sub, o).Resume(); err == nil {
		out.Resume = q
	}
	if o = o.of(""); o == nil || out.Blocked != "" {
		return out
	}
	name, p := s.profile(sub, o)
	out.DownBps, out.Garden = p.DownBps, p.Garden != ""
	slower := p.DownBps != 0 && (o.own.DownBps == 0 || p.DownBps < o.own.DownBps)
	switch {
	case p.BarService:
		out.Blocked = s.profileCause(sub, o, name)
	case !s.inService(sub) && !s.affordsLogin(sub, o):
		out.Blocked = feed.BlockedNoMoney
		if s.allowanceUsedUp(sub, o, out.Resume.Money == 0) {
			out.Blocked = feed.BlockedAllowance
		}
	case sub.capped(o, p).DownBps != p.DownBps:
		out.Restricted, out.DownBps = feed.BlockedOverdue, sub.capped(o, p).DownBps
	case slower || p.Garden != o.own.Garden:
		out.Restricted = s.profileCause(sub, o, name)
	}
	return out
}

func blockedBy(reason command.Reason) string {
	switch reason {
	case command.ReasonNone:
		return ""
	case command.ReasonTerminated:
		return feed.BlockedTerminated
	case command.ReasonMoving:
		return feed.BlockedMoving
	case command.ReasonBarred:
		return feed.BlockedBarred
	case command.ReasonPaused:
		return feed.BlockedPaused
	case command.ReasonSuspended:
		return feed.BlockedSuspended
	case command.ReasonOverLimit:
		return feed.BlockedOverLimit
	case command.ReasonUnpaid:
		return feed.BlockedUnpaid
	case command.ReasonNoOffering:
		return feed.BlockedNoOffering
	default:
		return feed.BlockedRegion
	}
}

// profileCause says why a named profile is in force.
func (s *State) profileCause(sub *Subscription, o *version, profile string) string {
	causes := map[tariff.ConditionKind]string{
		tariff.AllowanceUsed: feed.BlockedAllowance, tariff.Overdue: feed.BlockedOverdue,
		tariff.BalanceZero: feed.BlockedNoMoney, tariff.BalanceNegative: feed.BlockedNoMoney,
	}
	for _, sw := range o.Switches {
		if sw.Profile != profile || slices.ContainsFunc(sw.When, func(c tariff.Condition) bool { return !s.holds(sub, o, c) }) {
			continue
		}
		for _, c := range sw.When {
			if cause := causes[c.Kind]; cause != "" {
				return cause
			}
		}
		return feed.BlockedByPlan
	}
	if s.allowanceUsedUp(sub, o, false) { // a threshold has chosen the profile
		return feed.BlockedAllowance
	}
	return feed.BlockedByPlan
}

// allowanceUsedUp reports whether an allowance is used up. With blocking, only one counts that no payment gets past.
func (s *State) allowanceUsedUp(sub *Subscription, o *version, blocking bool) bool {
	return slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool {
		used := tariff.Condition{Kind: tariff.AllowanceUsed, Allowance: a.Name}
		return a.SoldBy == "" && (a.Blocking || !blocking) && s.holds(sub, o, used)
	})
}

// affordsLogin tries the reservation that a login makes (see hold) on a copy of the wallet. It reports true where
// the outcome depends on the called number or on a promotion's budget.
func (s *State) affordsLogin(sub *Subscription, o *version) bool {
	if !o.Metered() || o.zoned || o.pays != nil && len(o.pays[o.meters[0]]) > 0 {
		return true
	}
	view := *s // views run concurrently, so each needs its own scratch memory
	view.till = till{}
	now, quantity, owes := s.seconds(), o.quota, s.owes(sub, o, nil)
	c := charging.Session{Context: o.context("", now)}
	view.foresee(&c, sub, o, nil, false)
	if owes {
		quantity += c.State.Ahead()
	}
	trial, r := c.Clone(), &view.till.result
	if charging.Debit(o.plan, &trial, view.fill(sub, o, nil, nil), rating.Use{Quantity: quantity, From: now, To: now}, charging.Part, r) != nil {
		return false
	}
	held := slices.ContainsFunc(r.Payments, func(p charging.Payment) bool { return p.Peak > 0 })
	prepaid := !owes && c.State.Prepaid() || r.Unpaid == 0 && c.State.Charged > 0
	if !prepaid && !held && r.Cost >= 0 {
		return unpriced(r.Slices) > 0
	}
	return r.Paid > 0
}
