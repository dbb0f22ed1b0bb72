package fsm

import (
	"cmp"
	"iter"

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
