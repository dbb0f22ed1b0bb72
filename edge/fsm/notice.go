package fsm

import (
	"slices"

	"meridian/edge/balance"
	"meridian/edge/session"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// notice writes an entry for each threshold of the offering that the subscription's
// balances and usage have crossed, and does what it says: once, or, where it recurs, again
// when the allowance was given anew, in each period of usage, and when a balance had more
// in between.
func (s *State) notice(sub *Subscription, o *version) {
	s.rearmAbove(sub, o)
	acted := false
	for i := range o.Thresholds {
		t := &o.Thresholds[i]
		w, ok := s.watch(sub, o, t)
		if !ok || w.fired || !w.crossed(t) {
			continue
		}
		s.mark(sub, o, t, true)
		s.fire(sub, o, t, w.value)
		acted = acted || len(t.Actions) > 0
	}
	if acted {
		s.rearmAbove(sub, o)
	}
}

// passed does as notice for thresholds on what one session has used, which a report has taken
// beyond them: one that recurs is passed by each session, another once by the subscription.
func (s *State) passed(sess *Session, sub *Subscription, o *version, d session.Delta) {
	for i := range o.Thresholds {
		t := &o.Thresholds[i]
		k := slices.IndexFunc(o.meters, func(m int) bool { return o.Usage[m].Name == t.On && o.Usage[m].Counted != tariff.ByPeriod })
		if t.Metric != tariff.Used || k < 0 {
			continue
		}
		used, more := sess.Meter.Seconds, d.Seconds
		if o.plan.Unit(o.meters[k]) == tariff.Bytes {
			used, more = int64(sess.Meter.In+sess.Meter.Out), int64(d.In+d.Out)
		}
		if used < t.Value || used-more >= t.Value || !t.Recurring && slices.Contains(sub.seldom().fired, t.Name) {
			continue
		}
		if !t.Recurring {
			s.mark(sub, o, t, true)
		}
		s.fire(sub, o, t, used)
	}
}

// rearmAbove lets recurring thresholds of balances fire again that have more than the
// threshold again.
func (s *State) rearmAbove(sub *Subscription, o *version) {
	for i := range o.Thresholds {
		t := &o.Thresholds[i]
		if !t.Recurring || t.Metric == tariff.Used {
			continue
		}
		if w, ok := s.watch(sub, o, t); ok && w.fired && !w.crossed(t) {
			s.mark(sub, o, t, false)
		}
	}
}

// watched is what a threshold looks at.
type watched struct {
	value, given int64
	fired        bool // since it was last armed
}

func (w *watched) crossed(t *tariff.Threshold) bool {
	x := charging.Watch{Threshold: *t}
	return x.Crossed(w.value, w.given)
}

// watch finds what a threshold looks at, if it is there.
func (s *State) watch(sub *Subscription, o *version, t *tariff.Threshold) (w watched, ok bool) {
	if t.On == tariff.MoneyBalance {
		return watched{value: max(s.moneyLeft(sub, o), 0), fired: slices.Contains(sub.seldom().fired, t.Name)}, true
	}
	if t.Metric == tariff.Used {
		c := sub.countedOf(o, t.On)
		if c == nil {
			return w, false
		}
		return watched{value: c.tally.Quantity, fired: slices.Contains(c.fired, t.Name)}, true
	}
	a := o.Allowance(t.On)
	if a == nil {
		return w, false
	}
	b := s.allowanceBucket(sub, a)
	if b == nil || b.Made.From == 0 {
		return w, false
	}
	return watched{value: o.Left(a, b.Available()+b.H), given: b.Made.Given, fired: slices.Contains(b.Made.Fired, t.Name)}, true
}

// mark notes beside what a threshold watches that it has fired, or may again.
func (s *State) mark(sub *Subscription, o *version, t *tariff.Threshold, fired bool) {
	list := func(have []string) []string {
		at, found := slices.BinarySearch(have, t.Name)
		switch {
		case fired && !found:
			return slices.Insert(slices.Clone(have), at, t.Name)
		case !fired && found:
			return slices.Delete(slices.Clone(have), at, at+1)
		}
		return have
	}
	if a := o.Allowance(t.On); a != nil && t.Metric != tariff.Used {
		b := s.allowanceBucket(sub, a)
		s.beforeBucket(b)
		b.Made.Fired = list(b.Made.Fired)
		return
	}
	s.beforeSubscription(sub)
	c := sub.countedOf(o, t.On)
	if t.On == tariff.MoneyBalance || c == nil {
		x := sub.keeps()
		x.fired = list(x.fired)
		return
	}
	c.fired = list(c.fired)
}

// moneyLeft is what the subscription may still spend of money, less what the region
// has lent it; what is held for its sessions is still there.
func (s *State) moneyLeft(sub *Subscription, o *version) int64 {
	var sum int64
	for _, b := range s.usable(sub.Account, journal.Unit(o.Currency)) {
		sum += b.Available() + b.H - b.Debt()
	}
	return sum
}

// rearmed keeps of the thresholds that fired on an allowance those that do not
// recur: it is given anew.
func (o *version) rearmed(b *balance.Bucket) (kept []string) {
	for _, name := range b.Made.Fired {
		for i := range o.Thresholds {
			if t := &o.Thresholds[i]; t.Name == name && !t.Recurring {
				kept = append(kept, name)
			}
		}
	}
	return kept
}
