package buckets

import (
	"cmp"
	"slices"

	"meridian/internal/pure/feed"
)

// What a promotion may give to all customers together is a bucket that no region is home
// to. Regions draw on slices of it, and a slice once granted is given whether or not the
// region can be reached; so no slice is the whole, and each is smaller than the last. This
// is the policy of their sizes.
const (
	sliceParts = 2    // a slice is at most the share of one region of this part of what is unleased
	leastParts = 1000 // and never less than this part of all that was set aside, as long as there is that much
)

// least is the smallest slice, which is also the least that is asked back.
func (s *State) least() int64 { return max(s.Credited/leastParts, 1) }

// slice is the most that one region is granted at once while free is unleased.
func (s *State) slice(free int64) int64 {
	regions := int64(0)
	for i := range s.Leases {
		if !s.Leases[i].Ended {
			regions++
		}
	}
	return min(max(free/(sliceParts*max(regions, 1)), s.least()), free)
}

// lowWater is below how much a region asks for more: half of what it would be granted.
func (s *State) lowWater() int64 {
	free, err := s.Unleased()
	if err != nil {
		return s.least()
	}
	return max(s.slice(free)/2, (s.least()+1)/2)
}

// Slice is the policy of a promotion's budget, to be run whenever a region wants more or
// something became unleased: regions that want are served from what is unleased, the one
// that has least first; what they lack after that is asked back from those that have more,
// so that nobody ends with less than who asked.
func (s *State) Slice() (Outcome, error) { return s.tell(nil) }

// tell is Slice, and tells regions with these names in any case.
func (s *State) tell(names []string) (Outcome, error) {
	var out Outcome
	told := map[*Lease]bool{}
	var live []*Lease
	for i := range s.Leases {
		if l := &s.Leases[i]; !l.Ended {
			live = append(live, l)
			told[l] = slices.Contains(names, l.Region)
		}
	}
	slices.SortStableFunc(live, func(a, b *Lease) int { return cmp.Compare(a.Totals.Out(), b.Totals.Out()) })
	for _, l := range live {
		free, err := s.Unleased()
		if err != nil {
			return out, err
		}
		n, err := s.Grant(l, min(l.Wanted-l.Totals.G, s.slice(free)))
		if err != nil {
			return out, err
		}
		if n > 0 {
			told[l] = true
		}
	}
	free, err := s.Unleased()
	if err != nil {
		return out, err
	}
	for i, l := range live {
		if to := l.Totals.X + s.spare(live[:i], l, free); to != l.ReclaimTo && (to > l.Totals.X || l.ReclaimTo > to) {
			l.ReclaimTo = to
			told[l] = true
		}
	}
	err = s.announceAll(&out, told)
	return out, err
}

// Begin gives regions that have a new lease their first slices, all of one size, and those
// that want more what there is then.
func (s *State) Begin(names []string) (Outcome, error) {
	free, err := s.Unleased()
	if err != nil {
		return Outcome{}, err
	}
	first := s.slice(free)
	for i := range s.Leases {
		l := &s.Leases[i]
		if l.Ended || l.Totals.G > 0 || !slices.Contains(names, l.Region) {
			continue
		}
		if _, err := s.Grant(l, first); err != nil {
			return Outcome{}, err
		}
	}
	return s.tell(names)
}

// spare is how much a region is asked to return for those that have less and want more
// while nothing is unleased: at most half of what it has more than they.
func (s *State) spare(less []*Lease, l *Lease, free int64) (n int64) {
	for _, w := range less {
		lack := w.Wanted - w.Totals.G
		if half := (l.Totals.Out() - w.Totals.Out()) / 2; free == 0 && lack > 0 && half >= s.least() {
			n = max(n, min(lack, half))
		}
	}
	return n
}

// sliced tells whether regions draw on slices of the bucket.
func (s *State) sliced() bool { return feed.IsBudget(s.Account) }
