package fsm

import (
	"cmp"
	"iter"
	"net/netip"

	"meridian/internal/pure/region/pool"
)

// poolCountStep is how many addresses are counted while the state's lock is held.
const poolCountStep = 2000

// PoolUse counts the addresses in use. It yields nil after each step, so that a caller who pulls the sequence can give
// up the state's lock in between, and then the result.
func (s *State) PoolUse() iter.Seq[[]pool.Use] {
	return func(yield func([]pool.Use) bool) {
		type space struct {
			name   string
			family pool.Family
		}
		used, n := map[space]int{}, 0
		for prefix, h := range s.pools.holders {
			if p, f := s.poolOf(prefix); p != nil && s.addressTaken(p, h) {
				used[space{p.name, f}]++
			}
			if n++; n%poolCountStep == 0 && !yield(nil) {
				return
			}
		}
		out := []pool.Use{}
		for _, p := range s.pools.list {
			for f := range pool.Family(pool.Families) {
				u := pool.Use{Pool: p.name, Family: f.String(), Size: p.spaces[f].Size(), Used: used[space{p.name, f}]}
				if u.Alarm = u.Used*100 >= u.Size*cmp.Or(p.AlarmPercent, pool.DefaultAlarmPercent); u.Size > 0 {
					out = append(out, u)
				}
			}
		}
		yield(out)
	}
}

// PoolHolder returns who was given an address last, unless that subscription has an open session.
func (s *State) PoolHolder(ip netip.Addr) (pool.Holder, bool) {
	for _, p := range s.pools.list {
		for _, space := range p.spaces {
			prefix, found := space.Around(ip)
			h := s.pools.holders[prefix]
			if !found || h == nil || h.key == movedKey {
				continue
			}
			sub := s.subscriptions.get(h.subscription)
			if sub == nil || len(sub.open()) > 0 {
				continue
			}
			return pool.Holder{
				Subscription: sub.ID, Account: sub.Account, Network: prefix.String(), Since: h.until - addressInUse,
				Epoch: int64(s.Epoch), Seq: int64(s.Seq), //nolint:gosec // counters
			}, true
		}
	}
	return pool.Holder{}, false
}
