package fsm

import (
	"cmp"
	"math"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Add-ons and promotions ask about all services of an account. A large account has an index for that, which groups
// the services that give the same answers. Otherwise work on each of its services would visit all the others.
//
// The index is not part of the dump. beforeSubscription marks a service, and the next question files it again. The
// end of a command does so once more, so between commands the index depends only on the state, and a restored replica
// has the same one.

// largeAccount is the number of services above which an account has an index.
const largeAccount = 64

type largeAccounts struct {
	of       map[string]*accountIndex
	members  map[*Subscription]*member
	touched  []*member            // by the running command
	deferred map[string]walksOwed // by account, until the end of the command
	applying bool                 // false in views, which must not write
	disabled bool                 // by tests, which compare with the walk over all services
}

type accountIndex struct {
	groups  map[groupKey]*group
	marked  []*member
	uses    map[string][]contract.Use // by offering: the sums of its services, for each promotion
	retried retry
}

// groupKey is what the services of a group have in common.
type groupKey struct {
	offering   string
	held       uint32
	version    *version // in force, or nil
	terminated bool
	cause      string     // see stopCause
	suspension feed.Pause // without its start
	unpaid     bool       // see feesStopped
	unbegun    bool       // its contract begins at the next renewal
}

// served reports whether the group's fees are running.
func (k *groupKey) served() bool { return k.cause == "" && k.suspension.Order == "" }

type group struct {
	groupKey
	members []*member // by rank, then by id
}

type member struct {
	sub   *Subscription
	index *accountIndex // nil once it has left the account
	group *group        // nil until it is filed
	// rank is when a served service renews. Of a stopped one it is a hash: suspended add-ons name the first stopped
	// plan, which would otherwise change with each plan that is terminated in the order of ids.
	rank            int64
	uses            []contract.Use // its part of accountIndex.uses
	marked, touched bool
}

func compareMembers(a, b *member) int {
	return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.sub.ID, b.sub.ID))
}

// indexIfLarge gives an account an index if it needs one.
func (s *State) indexIfLarge(account string) {
	l, subs := &s.large, s.families[account]
	if len(subs) <= largeAccount || s.Level < command.LevelLarge || l.disabled || l.of[account] != nil {
		return
	}
	if l.of == nil {
		l.of, l.members = map[string]*accountIndex{}, map[*Subscription]*member{}
	}
	l.of[account] = &accountIndex{groups: map[groupKey]*group{}, uses: map[string][]contract.Use{}}
	for _, sub := range subs {
		l.join(sub)
	}
}

// indexLargeAccounts builds all indexes again, when the level has risen.
func (s *State) indexLargeAccounts() {
	s.large.of, s.large.members = nil, nil
	for account := range s.families {
		s.indexIfLarge(account)
	}
}

// join enters a subscription into its account's index, if there is one.
func (l *largeAccounts) join(sub *Subscription) {
	if x := l.of[sub.Account]; x != nil {
		l.members[sub] = &member{sub: sub, index: x}
		l.mark(sub)
	}
}

// leaveIndex takes a subscription out of its account's index, if there is one.
func (s *State) leaveIndex(sub *Subscription) {
	if m := s.large.members[sub]; m != nil {
		s.deferWalk(sub.Account, checkSize)
		m.unfile()
		m.index = nil
		delete(s.large.members, sub)
	}
}

// mark notes that a subscription is about to change.
func (l *largeAccounts) mark(sub *Subscription) {
	m := l.members[sub]
	if m == nil {
		return
	}
	if !m.marked {
		m.marked, m.index.marked = true, append(m.index.marked, m)
	}
	if !m.touched {
		m.touched, l.touched = true, append(l.touched, m)
	}
}

// markNewVersions marks the services for which another version has come into force.
func (s *State) markNewVersions() {
	for _, x := range s.large.of {
		for _, g := range x.groups {
			if s.heldAt(g.offering, g.held, s.seconds()) == g.version {
				continue
			}
			for _, m := range g.members {
				s.large.mark(m.sub)
			}
		}
	}
}

// indexFor returns the up-to-date index of a subscription's account, or nil if it has none. The subscription stays
// marked, because the caller may go on changing it.
func (s *State) indexFor(sub *Subscription) *accountIndex {
	m := s.large.members[sub]
	if m == nil {
		return nil
	}
	if s.large.applying {
		s.large.mark(sub)
		s.fileMarked(m.index)
		s.large.mark(sub)
	}
	return m.index
}

func (s *State) fileMarked(x *accountIndex) {
	for _, m := range x.marked {
		m.marked = false
		s.file(m)
	}
	x.marked = x.marked[:0]
}

// fileTouched brings all indexes up to date with the state.
func (s *State) fileTouched() {
	for _, m := range s.large.touched {
		m.marked, m.touched = false, false
		if x := m.index; x != nil {
			x.marked, x.retried = nil, retry{}
			s.file(m)
		}
	}
	s.large.touched = nil
}

// file puts a member into the group of its present state.
func (s *State) file(m *member) {
	x, sub := m.index, m.sub
	if x == nil {
		return
	}
	key, rank := s.groupOf(sub)
	if m.group != nil && m.group.groupKey == key && m.rank == rank && slices.Equal(m.uses, sub.Contract.Uses) {
		return
	}
	m.unfile()
	g := x.groups[key]
	if g == nil {
		g = &group{groupKey: key}
		x.groups[key] = g
	}
	m.group, m.rank, m.uses = g, rank, slices.Clone(sub.Contract.Uses)
	at, _ := slices.BinarySearchFunc(g.members, m, compareMembers)
	g.members = slices.Insert(g.members, at, m)
	if len(m.uses) > 0 {
		x.uses[g.offering] = addUses(x.uses[g.offering], m.uses, 1)
	}
}

func (m *member) unfile() {
	x, g := m.index, m.group
	if g == nil {
		return
	}
	at, _ := slices.BinarySearchFunc(g.members, m, compareMembers)
	if g.members = slices.Delete(g.members, at, at+1); len(g.members) == 0 {
		delete(x.groups, g.groupKey)
	}
	if len(m.uses) > 0 {
		x.uses[g.offering] = addUses(x.uses[g.offering], m.uses, -1)
	}
	m.group = nil
}

func (s *State) groupOf(sub *Subscription) (key groupKey, rank int64) {
	key = groupKey{offering: sub.Offering, held: sub.Held, terminated: sub.Terminated}
	key.version = s.inForce(sub, s.seconds())
	if sub.Terminated || key.version == nil {
		return key, 0
	}
	key.cause, key.unpaid = sub.stopCause(), sub.feesStopped()
	key.unbegun = sub.Contract.Activated == 0 && !sub.stopped() && !key.unpaid
	key.suspension, _ = sub.suspension()
	key.suspension.Since = 0
	if !key.served() {
		return key, int64(mix(spread(sub.ID)))
	}
	if due, ok := s.fees(key.version).Due(&sub.Contract); ok && due != sub.Contract.Bought {
		return key, due
	}
	return key, math.MaxInt64
}

// addUses adds a contract's uses of promotions to their sums, or subtracts them if sign is -1.
func addUses(sums, uses []contract.Use, sign int64) []contract.Use {
	for _, u := range uses {
		i := slices.IndexFunc(sums, func(sum contract.Use) bool { return sum.Promotion == u.Promotion })
		if i < 0 {
			i, sums = len(sums), append(sums, contract.Use{Promotion: u.Promotion})
		}
		sums[i].Times += sign * u.Times
		sums[i].Given += money.Amount(sign) * u.Given
	}
	return sums
}

// sample returns the running services that stand for all of them in the rules of add-ons, and some named ones. Two of
// each group are needed, because a service is never its own plan.
func (s *State) sample(x *accountIndex, named ...*member) []addon.Service {
	if s.large.applying {
		s.fileMarked(x)
	}
	list := slices.Clone(named)
	for _, g := range x.groups {
		list = append(list, g.members[:min(len(g.members), 2)]...)
	}
	slices.SortFunc(list, compareMembers)
	subs := make([]*Subscription, 0, len(list))
	for _, m := range slices.Compact(list) {
		subs = append(subs, m.sub)
	}
	return s.running(subs)
}

// addAccountFacts sets what promotions ask about the other services of a large account. An offering that is held
// several times is listed at least twice: see position.
func (s *State) addAccountFacts(f *contract.Facts, x *accountIndex, sub *Subscription, offering string) {
	for _, g := range x.groups {
		for i := 0; !g.terminated && i < min(len(g.members), 2); i++ {
			f.Holds = s.appendHeld(f.Holds, g.offering)
		}
	}
	sums := slices.Clone(x.uses[offering])
	if sub.Offering == offering {
		sums = addUses(sums, s.large.members[sub].uses, -1)
	}
	if len(sums) > 0 {
		f.Others = []*contract.State{{Uses: sums}}
	}
}
