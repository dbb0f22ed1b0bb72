package fsm

import (
	"fmt"
	"net/netip"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
)

// While a NAS's accounting is lost, the pool addresses of its sessions go to others. When it reports again, two
// sessions have one address.

const (
	conflictRecord = "pool/conflict" // the time of the last conflict, and its address
	conflictShown  = 1800            // seconds
)

// resolveConflicts follows the report of an open session. If it shares a pool address with the session of another
// subscriber, the older one keeps the address and the newer one is disconnected.
func (s *State) resolveConflicts(sess *Session) {
	if s.Level < command.LevelRouters || !s.hasPools() || !s.isLine(sess) {
		return
	}
	eachReported(sess, func(prefix netip.Prefix) {
		h := s.pools.holders[prefix]
		if h == nil || h.subscription == sess.Subscription {
			return
		}
		p, _ := s.poolOf(prefix)
		holder := s.subscriptions.get(h.subscription)
		if p == nil || holder == nil || len(p.NAS) > 0 && !slices.Contains(p.NAS, sess.nas()) {
			return
		}
		for _, other := range holder.open() {
			if reports(other, prefix) && !s.forgotten(other) {
				s.resolveConflict(prefix, sess, other)
			}
		}
	})
}

func (s *State) resolveConflict(prefix netip.Prefix, older, newer *Session) {
	if older.Key.Start > newer.Key.Start {
		older, newer = newer, older
	}
	if older.Meter.Event <= newer.Key.Start+session.StartTolerance { // it may have ended, and its Stop be lost
		return
	}
	s.saveHolder(&holder{prefix, older.Subscription, older.ReserveKey, s.seconds() + addressInUse, s.deviceAt(older.loginPlace())})
	s.disconnect(newer)
	s.putRecord(conflictRecord, fmt.Sprint(s.seconds(), prefix))
}

// AddressConflict returns the last pool address that two sessions have shared in the last half hour, or "".
func (s *State) AddressConflict() (prefix string) {
	var at int64
	if _, err := fmt.Sscan(s.records[conflictRecord], &at, &prefix); err != nil || s.seconds() > at+conflictShown {
		return ""
	}
	return prefix
}
