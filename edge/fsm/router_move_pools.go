package fsm

import (
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/region/pool"
)

// While a NAS moves, both regions have its pools, but each address is given out by only one of them. It is the old
// region's until a subscription takes it along. The new region may then give it to any line.

// arrivedRecord, with a prefix, is the key of a record that exists from the arrival of an address until its move is done.
const arrivedRecord = "pool/arrived/"

// poolArrives reports whether a pool is moving to this region.
func (s *State) poolArrives(p *addressPool) bool {
	for _, m := range s.routerMoves {
		if !m.Done && m.To == s.Region && slices.Contains(m.NewPools, p.name) {
			return s.Level >= command.LevelMoves
		}
	}
	return false
}

// forLogins returns the test of whether this region may give a free address of a pool to a login.
func (s *State) forLogins(p *addressPool) addressTest {
	arrives := s.poolArrives(p)
	return func(prefix netip.Prefix) bool { return !arrives || s.records[arrivedRecord+prefix.String()] != "" }
}

// staysWhileFree chooses a quarter of a pool, from all its parts, for the lines that move last.
func staysWhileFree(prefix netip.Prefix) bool {
	return crc32.ChecksumIEEE(prefix.Addr().AsSlice())%4 == 0
}

// spareAddress returns a free address that may leave. Only in need is it one that a service here had last.
func (s *State) spareAddress(p *addressPool, f pool.Family, needed bool) netip.Prefix {
	holder := func(prefix netip.Prefix) (sub *Subscription, leaves bool) {
		if h := s.pools.holders[prefix]; h != nil {
			return s.subscriptions.get(h.subscription), h.key == movedKey
		}
		return nil, false
	}
	found := s.freeAddress(p, f, p.cursors[f]+"/unused", func(prefix netip.Prefix) bool {
		sub, _ := holder(prefix)
		return !staysWhileFree(prefix) && (sub == nil || sub.Terminated)
	})
	if found.IsValid() || !needed {
		return found
	}
	return s.freeAddress(p, f, p.cursors[f]+"/needed", func(prefix netip.Prefix) bool {
		_, leaves := holder(prefix)
		return !staysWhileFree(prefix) && !leaves
	})
}

// poolLeavesFor returns the region to which a pool is moving, or "".
func (s *State) poolLeavesFor(p *addressPool) string {
	for _, m := range s.routerMoves { // a pool is part of one move at most
		if !m.Done && m.From == s.Region && slices.Contains(m.Pools, p.name) {
			return m.To
		}
	}
	return ""
}

// movedKey is the key of a holder whose account has left with its NAS. The address is taken until the pool has left too.
const movedKey = "\tmoved"

// carriedAddress is a holder on its way to the next home.
type carriedAddress struct {
	Prefix       netip.Prefix `json:"prefix"`
	Subscription string       `json:"subscription"`
	Key          string       `json:"key,omitempty"`
	Device       string       `json:"device,omitempty"`
	Until        int64        `json:"until"`
}

// packAddresses lists the addresses of moving pools that a subscription has, or had last. Unless a free one is among
// them, it also takes a spare one for its next login.
func (s *State) packAddresses(sub *Subscription, way *move) (list []carriedAddress) {
	if !s.hasPools() {
		return nil
	}
	var idle []netip.Prefix
	for _, h := range s.pools.held[sub.ID] {
		p, _ := s.poolOf(h.prefix)
		if p == nil || s.poolLeavesFor(p) != way.to {
			continue
		}
		if !s.addressTaken(p, h) {
			if staysWhileFree(h.prefix) {
				continue
			}
			idle = append(idle, h.prefix)
		}
		x := carriedAddress{h.prefix, sub.ID, h.key, h.device, h.until}
		for _, sess := range sub.open() {
			if mayUse(sess, h) {
				x.Until = max(x.Until, s.staleAt(sess)+addressInUse)
			}
		}
		list = append(list, x)
	}
	for _, prefix := range idle { // or another service of the account might take it too
		s.saveHolder(&holder{prefix: prefix, subscription: sub.ID, key: movedKey})
	}
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return list
	}
	for _, p := range s.poolsOnTheWay(sub, o, way) {
		for f, space := range p.spaces {
			if len(space) == 0 || slices.ContainsFunc(idle, space.Has) || s.hasFixed(sub, o, pool.Family(f)) {
				continue
			}
			has := slices.ContainsFunc(list, func(x carriedAddress) bool { return space.Has(x.Prefix) })
			spare := carriedAddress{Prefix: s.spareAddress(p, pool.Family(f), !has)}
			if !spare.Prefix.IsValid() {
				continue
			}
			if !has {
				spare.Subscription = sub.ID // otherwise a redial might get it in place of the line's own
			}
			s.saveHolder(&holder{prefix: spare.Prefix, subscription: sub.ID, key: movedKey})
			list = append(list, spare)
		}
	}
	return list
}

// poolsOnTheWay lists the pools that serve a subscription at the NAS with which it moves: at that of its last session,
// or else at all of them.
func (s *State) poolsOnTheWay(sub *Subscription, o *version, way *move) (list []*addressPool) {
	routers := sortedKeys(s.routerMoves)
	if last := s.lastSession(sub); last != nil {
		routers = []string{last.nas()}
	}
	for _, nas := range routers {
		if p := s.poolFor(sub, o, nas); p != nil && s.goesWith(way, nas) && !slices.Contains(list, p) {
			list = append(list, p)
		}
	}
	return list
}

// keepForNextHome keeps the addresses of a subscription that leaves, also its fixed ones, from the lines that are still here.
func (s *State) keepForNextHome(sub *Subscription, carried []carriedAddress) {
	if !s.hasPools() {
		return
	}
	prefixes := s.fixedOf(sub)
	for _, x := range carried {
		prefixes = append(prefixes, x.Prefix)
	}
	for _, prefix := range prefixes {
		if p, _ := s.poolOf(prefix); p != nil {
			s.saveHolder(&holder{prefix: prefix, subscription: sub.ID, key: movedKey})
		}
	}
}

func (s *State) takeAddresses(list []carriedAddress) {
	if !s.hasPools() {
		return
	}
	for _, x := range list {
		if p, _ := s.poolOf(x.Prefix); p != nil {
			s.saveHolder(&holder{x.Prefix, x.Subscription, x.Key, x.Until, x.Device})
			if s.poolArrives(p) {
				s.putRecord(arrivedRecord+x.Prefix.String(), "1")
			}
		}
	}
}

// routerMoveChanged follows the setting of a NAS. When the pools become this region's, the lines that stayed behind
// keep their addresses: their reports renew that.
func (s *State) routerMoveChanged(nas string) {
	m := s.routerMove(nas)
	if m == nil || s.Level < command.LevelMoves || !s.hasPools() {
		return
	}
	if m.Done {
		s.forgetArrivals()
	}
	for _, prefix := range m.Held {
		p, _ := s.poolOf(prefix)
		if h := s.pools.holders[prefix]; p != nil && (h == nil || !s.addressTaken(p, h)) {
			s.saveHolder(&holder{prefix: prefix, until: s.seconds() + s.Policy.StaleAfter + addressInUse})
		}
	}
}

// forgetArrivals drops the records of the addresses whose pools have arrived whole.
func (s *State) forgetArrivals() {
	for key := range s.records {
		if text, found := strings.CutPrefix(key, arrivedRecord); found {
			prefix, _ := netip.ParsePrefix(text) // takeAddresses wrote it
			if p, _ := s.poolOf(prefix); p == nil || !s.poolArrives(p) {
				s.dropRecord(key)
			}
		}
	}
}
