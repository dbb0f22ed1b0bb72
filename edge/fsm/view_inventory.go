package fsm

import (
	"fmt"

	"meridian/edge/balance"
	"meridian/internal/pure/feed"
)

// HeldEntity is an entity of the feed as the region holds it. Entity shares nothing that the state changes.
type HeldEntity struct {
	ID      string
	Version uint64
	Entity  any // as feed.Row.Decode returns it; nil for a table
}

// Held lists a part of the entities of one kind, so that the state's lock is held briefly. Start at 0 and continue at
// next while more is true. The orders are those that wait.
func (s *State) Held(kind feed.Kind, at uint64) (out []HeldEntity, next uint64, more bool) {
	add := func(id string, entity any) {
		out = append(out, HeldEntity{id, s.versions[entityKey{kind, id}], entity})
	}
	next = done
	switch kind {
	case feed.KindTable:
		for _, key := range sortedKeys(s.tables) {
			if s.versions[entityKey{kind, key}] > 0 { // not one that was joined from its parts
				add(key, nil)
			}
		}
	case feed.KindOffering:
		for _, id := range sortedKeys(s.offerings) {
			for _, v := range s.offerings[id] {
				add(feed.OfferingKey(id, v.Version), v.Offering)
			}
		}
	case feed.KindNAS:
		for _, id := range sortedKeys(s.nas) {
			if s.versions[entityKey{kind, id}] > 0 { // not one that only a repair has added
				add(id, new(s.centresNAS(id)))
			}
		}
	case feed.KindOperator:
		for _, id := range sortedKeys(s.operators) {
			add(id, s.operators[id])
		}
	case feed.KindOrder:
		for _, id := range sortedKeys(s.waiting) {
			add(id, new(s.waiting[id].Order))
		}
	case feed.KindLease:
		next = s.buckets.some(at, func(b *balance.Bucket) {
			if b.Row > 0 {
				_, usageLimit := s.usageLimitOf(b.ID)
				out = append(out, HeldEntity{b.ID, b.Row, &feed.Lease{Bucket: b.ID, Account: b.Account, Unit: b.Unit, Priority: b.Priority,
					ExpiresAt: b.Expires, Epoch: s.Epoch, Granted: b.G, ReclaimTo: b.ReclaimTo, Allowance: b.Allowance,
					CreditLimit: b.CreditLimit, Postpaid: b.Postpaid,
					UsageLimit: usageLimit}})
			}
		})
	case feed.KindSubscription:
		next = s.subscriptions.some(at, func(sub *Subscription) { out = append(out, HeldEntity{sub.ID, sub.Row, sub.asRow()}) })
	default:
	}
	return out, next, next < done
}

// asRow rebuilds the subscription's feed row, with the offering that is in force.
func (sub *Subscription) asRow() *feed.Subscription {
	x := sub.seldom()
	row := &feed.Subscription{ID: sub.ID, Account: sub.Account, Login: sub.Login, Offering: sub.Offering, Terminated: sub.ended,
		Moving: x.moving, OverdueSince: x.overdue, Address: x.address, Since: sub.Contract.Since, Promotion: sub.Contract.Promotion}
	row.Password, row.NTHash = sub.sealed()
	if sub.birthday != 0 {
		row.Birthday = fmt.Sprintf("%02d-%02d", sub.birthday/100, sub.birthday%100)
	}
	return row
}

// ServiceStateOf returns what orders have made of a subscription, or nil if it is not served here.
func (s *State) ServiceStateOf(id string) *feed.ServiceState {
	sub := s.subscriptions.get(id)
	if sub == nil {
		return nil
	}
	return &feed.ServiceState{Offering: sub.Offering, Barred: sub.Barred, Terminated: sub.Terminated}
}
