package care

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/core/buckets"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// refusalAge is how long a refused login counts as a present problem, unless a session or a new password follows.
const refusalAge = 2 * time.Hour

// diagnose combines the centre's records with what the regions have said.
func (f *overviewFacts) diagnose(now time.Time) status.Overview {
	out := f.out
	out.Accounts, out.Services = []status.Account{}, []status.Service{}
	due, has := map[string]money.Amount{}, map[string]money.Amount{} // of unpaid services, by account
	resuming := map[string]money.Amount{}                            // the fees of suspended services
	overLimit := map[string]bool{}
	for i := range f.services {
		x := &f.services[i]
		account := f.account(x.sub.Account)
		service, quote := x.diagnose(account, now)
		if service.Cause == feed.BlockedUnpaid || service.ToPay != "" {
			due[account.ID] += contract.Total(quote.Opening)
			has[account.ID] = quote.Money
		}
		if service.Cause == feed.BlockedSuspended {
			resuming[account.ID] += contract.Total(quote.Opening)
			has[account.ID] = quote.Money
		}
		inDebt := service.Cause == feed.BlockedUnpaid && x.offering != nil && x.offering.IntoDebt != ""
		overLimit[account.ID] = overLimit[account.ID] || service.Cause == feed.BlockedOverLimit || inDebt
		out.Services = append(out.Services, service)
	}
	f.estimateSuspensions(&out)
	for i := range f.accounts {
		a := &f.accounts[i]
		account := a.Account
		account.ToPay = unlessZero(a.funds.toPay(due[a.ID] - has[a.ID]))
		if step := a.funds.currency.MinorUnit(); overLimit[a.ID] && account.ToPay == "" {
			account.ToPay = unlessZero((a.funds.debts + step - 1) / step * step)
		}
		if fees, suspended := resuming[a.ID]; suspended && a.overdue > 0 {
			account.ToRestore = max(a.overdue, a.funds.toPay(fees+due[a.ID]-has[a.ID])).String()
		}
		if a.funds.debts >= a.funds.currency.MinorUnit() { // less is never a debt
			account.Debt = a.funds.debts.String()
		}
		unreported, live := f.unreported(a)
		if account.Live = live; live {
			account.AsOf = time.Time{}
		}
		if b := a.balance; b != nil {
			account.Balance, account.Promised = (b.Balance + unreported).String(), unlessZero(b.Promised)
			if account.Available = max(b.Balance+unreported+b.Limit+b.Promised+b.UncountedFees, 0).String(); b.Postpaid {
				account.CreditLimit = b.Limit.String()
			}
		}
		out.Accounts = append(out.Accounts, account)
	}
	return out
}

// unreported is how an account's money at its region differs from the centre's record of it, mostly by the usage
// of open sessions. A payment that is still on its way to the region makes no difference.
func (f *overviewFacts) unreported(a *accountFacts) (difference money.Amount, live bool) {
	seen := map[string]bool{}
	for i := range f.services {
		x := &f.services[i]
		if x.sub.Account != a.ID || x.reply != answered {
			continue
		}
		live = true
		for _, b := range x.live.Balances {
			if b.Unit != journal.Unit(a.Currency) || seen[b.Bucket] {
				continue
			}
			seen[b.Bucket] = true
			totals := leased(a.funds.buckets, b.Bucket, x.sub.Home)
			difference += money.Amount(b.Free + b.Held - totals.Out())
			if x.live.Standing != nil {
				difference += money.Amount(totals.G - x.live.Standing.Granted[b.Bucket])
			}
		}
	}
	return difference, live
}

func leased(states []buckets.State, bucket, region string) buckets.Totals {
	for i := range states {
		for _, l := range states[i].Leases {
			if l.Bucket == bucket && l.Region == region && !l.Ended {
				return l.Totals
			}
		}
	}
	return buckets.Totals{}
}

// diagnose returns the service's state, and the quote of starting it.
func (x *serviceFacts) diagnose(account *accountFacts, now time.Time) (status.Service, contract.Quote) {
	out := status.Service{
		ID: x.sub.ID, Account: x.sub.Account, Region: x.sub.Home, Login: x.sub.Login, Plan: planOf(x.offering),
		Barred: x.sub.Barred, BarReason: x.barReason, Orders: x.waiting, Live: x.reply == answered,
	}
	if out.Plan.Parts = x.parts; x.sub.Terminated {
		out.State, out.Barred = status.Terminated, false
		return out, contract.Quote{}
	}
	standing := x.live.Standing
	if standing == nil {
		standing = x.estimatedStanding()
	}
	x.addPauses(&out, standing, now)
	out.PaidUntil = unix(standing.PaidUntil)
	stopped := []string{feed.BlockedUnpaid, feed.BlockedBarred, feed.BlockedPaused, feed.BlockedSuspended}
	if !slices.Contains(stopped, standing.Blocked) {
		x.addNextFees(&out, &standing.Resume, now)
	}
	if out.Live {
		x.addLive(&out, now)
		out.Barred = standing.Blocked == feed.BlockedBarred
	} else {
		out.AsOf, out.Allowances = x.heardAt, recordedAllowances(account, x.offering)
	}
	out.State, out.Cause = x.state(&out, standing)
	if out.WaitsFor = x.waitsFor(standing); out.WaitsFor != "" {
		out.Barred = false
		return out, standing.Resume
	}
	if coming := x.inTransit(account); coming > 0 {
		standing.Resume.Money, standing.Resume.Short = standing.Resume.Money+coming, max(standing.Resume.Short-coming, 0)
		if out.Cause == feed.BlockedNoMoney || out.Cause == feed.BlockedUnpaid && standing.Resume.Short == 0 {
			out.State, out.Cause = status.Pending, status.PaymentInTransit
		}
	} else if out.Cause == feed.BlockedUnpaid && standing.Resume.Short == 0 && !out.Live && x.paidSinceHeard {
		out.State, out.Cause = status.Pending, status.PaymentInTransit
	}
	if account.waitsForSuspense(out.Cause) {
		out.Cause = status.InSuspense
	}
	if out.State == status.Limited {
		out.DownBps = standing.DownBps
	}
	if out.Cause == feed.BlockedUnpaid || out.State == status.Pending {
		out.ToPay = unlessZero(account.funds.on(x.offering).toPay(standing.Resume.Short))
	}
	return out, standing.Resume
}

// waitsForSuspense reports whether a cause is a lack of money, and some of the account's money is in suspense.
func (a *accountFacts) waitsForSuspense(cause string) bool {
	forMoney := []string{feed.BlockedUnpaid, feed.BlockedNoMoney, feed.BlockedOverLimit, "no_balance"}
	cash := func(b buckets.State) bool { return b.ID == buckets.CashID(a.ID) && b.InSuspense() }
	return slices.Contains(forMoney, cause) && slices.ContainsFunc(a.funds.buckets, cash)
}

// inTransit is the money that the centre has sent to the region, and that the region has not received yet.
func (x *serviceFacts) inTransit(account *accountFacts) money.Amount {
	cash := buckets.CashID(account.ID)
	for _, b := range x.live.Balances {
		if b.Bucket == cash && x.live.Standing != nil {
			return money.Amount(leased(account.funds.buckets, cash, x.sub.Home).G - x.live.Standing.Granted[b.Bucket])
		}
	}
	return 0
}

func (x *serviceFacts) state(out *status.Service, standing *feed.Standing) (state, cause string) {
	switch {
	case x.sub.MovingTo != "":
		return status.Blocked, feed.BlockedMoving
	case standing.Blocked == feed.BlockedTerminated:
		return status.Terminated, ""
	case x.reply == unknown, x.reply == noReply && x.heardAt.Before(micros(x.sub.CreatedAt)):
		return status.Pending, ""
	case standing.Blocked != "":
		return status.Blocked, standing.Blocked
	case !out.Live:
		return status.Unchecked, ""
	case standing.Restricted != "":
		return status.Limited, standing.Restricted
	case len(out.Refusals) > 0 && x.stillFailing(out):
		return status.Failing, out.Refusals[0].Reason
	case len(out.Sessions) > 0:
		return status.Online, ""
	}
	return status.Ready, ""
}

// stillFailing reports whether the newest refusal explains a present problem.
func (x *serviceFacts) stillFailing(out *status.Service) bool {
	last := out.Refusals[0]
	switch last.Reason {
	case "barred", "unpaid", "moving", "no_offering", "paused", "suspended", "over_limit": // the standing says that these are over
		return false
	case "no_balance":
		if x.live.Standing != nil && x.live.Standing.Resume.Money > 0 {
			return false
		}
	}
	return last.At.After(x.fixedAt) && !slices.ContainsFunc(out.Sessions, func(s status.Session) bool { return !s.Since.Before(last.At) })
}

// estimatedStanding stands in for a region that is offline.
func (x *serviceFacts) estimatedStanding() *feed.Standing {
	out := &feed.Standing{Resume: x.estimate}
	if x.known.PaidUntil != nil {
		out.PaidUntil = x.known.PaidUntil.Unix()
	}
	switch {
	case x.sub.Barred:
		out.Blocked = feed.BlockedBarred
	case x.known.Cause == "over_limit":
		out.Blocked = feed.BlockedOverLimit
	case x.known.Cause != "" && x.known.Cause != projection.CauseInDebt:
		out.Blocked = feed.BlockedNoMoney
	case x.known.Unpaid || x.estimate.Short > 0:
		out.Blocked = feed.BlockedUnpaid
	case x.estimate.Left == 0 && needsUsageMoney(x.offering):
		out.Blocked = feed.BlockedNoMoney
	}
	return out
}

func (x *serviceFacts) addLive(out *status.Service, now time.Time) {
	for i := range x.live.Sessions {
		s := &x.live.Sessions[i]
		out.OnlineSince = unix(x.live.Sessions[0].Start)
		out.Sessions = append(out.Sessions, status.Session{
			NAS: s.NAS, Since: unix(s.Start), Address: cmp.Or(s.Address, s.IPv6Address, s.IPv6Prefixes), MAC: s.CallingStation, Download: s.Out, Upload: s.In,
		})
	}
	for _, r := range x.live.Refusals {
		out.Refusals = append(out.Refusals, status.Refusal{At: unix(r.At), Count: r.Count, NAS: r.NAS, Reason: r.Reason, Message: r.Message})
	}
	for _, b := range x.live.Balances {
		usable := x.offering.Allowance(b.Allowance) != nil || b.Free > 0 // a pack outlasts its plan
		if !b.Unit.IsMoney() && (b.Expires == 0 || b.Expires > now.Unix()) && usable {
			left := b.Free + b.Held
			out.Allowances = append(out.Allowances, status.Allowance{Name: b.Allowance, Unit: string(b.Unit),
				Left: left, Size: b.Given, Until: unix(b.Expires)})
		}
	}
}

// recordedAllowances sums the account's allowances by unit. The centre knows neither their names nor whose they are.
func recordedAllowances(account *accountFacts, o *tariff.Offering) (out []status.Allowance) {
	for i := range account.funds.buckets {
		b := &account.funds.buckets[i]
		if b.Unit.IsMoney() || !slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return string(a.Unit) == string(b.Unit) }) {
			continue
		}
		at := slices.IndexFunc(out, func(a status.Allowance) bool { return a.Unit == string(b.Unit) })
		if at < 0 {
			at, out = len(out), append(out, status.Allowance{Unit: string(b.Unit)})
		}
		for _, l := range b.Leases {
			if !l.Ended {
				out[at].Left += l.Totals.Out()
			}
		}
	}
	return out
}
