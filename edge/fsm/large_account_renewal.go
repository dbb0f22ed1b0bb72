package fsm

import (
	"cmp"
	"slices"

	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
)

// retry says that the running command has tried all unpaid services of an account, and what money was left then.
type retry struct {
	done bool
	left int64
}

// renewLarge is renewAccount for a large account. It visits only the services that have something to do:
//   - Unpaid services are tried once in a command, and again only with more money.
//   - The renewals of a group stop at the first one that is postponed. The others have their own timers.
func (s *State) renewLarge(x *accountIndex, cause *Subscription, chosen, unpaid bool) {
	own := s.large.members[cause]
	services := s.sample(x, own)
	if !slices.ContainsFunc(services, func(x addon.Service) bool { return s.isAddOn(s.subscriptions.get(x.ID)) }) {
		return
	}
	unpaid = unpaid && (!x.retried.done || s.accountMoney(cause.Account) > x.retried.left)
	held := map[string]int64{}
	for _, tier := range addon.Tiers(services) {
		inTier := func(g *group) bool {
			same := func(x addon.Service) bool { return x.Offering == g.version.Offering }
			return !g.terminated && g.version != nil && slices.ContainsFunc(tier, same)
		}
		wanted := s.suspensions(s.sample(x))
		var list []*member
		for _, g := range x.groups {
			if inTier(g) && (g.unbegun || unpaid && g.unpaid || !g.follows(wanted)) {
				list = append(list, g.members...)
			}
		}
		if chosen && inTier(own.group) {
			list = append(list, own)
		}
		slices.SortFunc(list, func(a, b *member) int { return cmp.Compare(a.sub.ID, b.sub.ID) })
		wanted = s.suspensions(s.sample(x, list...))
		visited := map[*member]bool{}
		for {
			m := s.nextToRenew(x, &list, inTier, visited)
			if m == nil {
				break
			}
			visited[m] = true
			s.renewInAccount(m.sub, m.group.version.Offering, wanted, held, chosen && m == own, unpaid)
			s.large.mark(m.sub)
		}
	}
	if unpaid {
		x.retried = retry{done: true, left: s.accountMoney(cause.Account)}
	}
}

func (s *State) accountMoney(account string) int64 {
	sum := s.suspenseOf(account)
	for _, b := range s.bucketsOf(account) {
		if b.Unit.IsMoney() {
			sum += b.Available()
		}
	}
	return sum
}

// follows reports whether a group's services have the suspension that they should have.
func (g *group) follows(wanted map[string]feed.Pause) bool {
	want := wanted[g.members[0].sub.ID]
	want.Since = 0
	return want == g.suspension
}

// nextToRenew returns the service with the least id among a list and the first due ones of some groups, or nil.
func (s *State) nextToRenew(x *accountIndex, list *[]*member, include func(*group) bool, visited map[*member]bool) *member {
	s.fileMarked(x)
	var next *member
	for len(*list) > 0 && visited[(*list)[0]] {
		*list = (*list)[1:]
	}
	if len(*list) > 0 {
		next = (*list)[0]
	}
	for _, g := range x.groups {
		first := g.members[0]
		due := g.served() && first.rank <= s.seconds() && !visited[first] && include(g)
		if due && (next == nil || first.sub.ID < next.sub.ID) {
			next = first
		}
	}
	return next
}

// restoreLargeAccounts is restoreAddOns for all large accounts, once the new epoch has all their services.
func (s *State) restoreLargeAccounts() {
	for _, account := range sortedKeys(s.large.of) {
		s.restoreSuspended(account)
	}
}

// walksOwed are walks over all services of a large account that a command makes once, at its end.
type walksOwed uint8

const (
	reviewDebts walksOwed = 1 << iota
	wakeUnpaid
	checkSize
)

// deferWalk leaves a walk to the end of the command if the account is large, and reports whether it is.
func (s *State) deferWalk(account string, walk walksOwed) bool {
	if s.large.of[account] == nil {
		return false
	}
	if s.large.deferred == nil {
		s.large.deferred = map[string]walksOwed{}
	}
	s.large.deferred[account] |= walk
	return true
}

// finishLargeAccounts makes the deferred walks, and leaves the indexes as a restored replica would build them.
func (s *State) finishLargeAccounts() {
	if len(s.large.touched)+len(s.large.deferred) == 0 {
		return
	}
	for _, account := range sortedKeys(s.large.deferred) {
		walks, subs := s.large.deferred[account], s.subscriptionsOf(account)
		if walks&reviewDebts != 0 {
			s.reviewDebts(account, nil)
		}
		if walks&wakeUnpaid != 0 {
			s.wakeUnpaid(account, nil)
		}
		s.large.of[account].retried = retry{}
		if len(subs) <= largeAccount {
			for _, sub := range subs {
				delete(s.large.members, sub)
			}
			delete(s.large.of, account)
		}
	}
	s.large.deferred = nil
	s.fileTouched()
}
