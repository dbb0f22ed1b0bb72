package listprice

import (
	"slices"
	"time"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// lateBy is how long after its time a fee may be charged, or a service found unpaid, in seconds.
const lateBy = int64(time.Hour / time.Second)

// cuts reports whether the turn ends a running period of a plan.
func (t *turn) cuts(plan string) bool {
	switch feed.Action(t.Action) {
	case feed.ActionChange:
		return t.Offering != plan
	case feed.ActionPause, feed.ActionTerminate:
		return true
	default:
		return false
	}
}

// stops reports whether no further fee of a plan may be due after the turn.
func (t *turn) stops(plan string) bool {
	return t.cuts(plan) || t.Action == string(feed.ActionBar) || t.Action == "unpaid"
}

// missedFees returns the periods that a running service should have, and that its region never charged.
func (b *batch) missedFees(s *service) (out []*timeline.Period, _ error) {
	type fee struct{ plan, component string }
	next := map[fee]*timeline.Period{}
	for _, p := range slices.Backward(s.periods) {
		key := fee{p.Plan.ID, p.Component}
		if p.Stop.Equal(p.Until) && (p.Priced() || p.Origin != timeline.Charged) {
			missed, err := b.missedBetween(s, p, next[key])
			if err != nil {
				return nil, err
			}
			out = append(out, missed...)
		}
		next[key] = p
	}
	changed := slices.ContainsFunc(b.turns[s.Account], func(t turn) bool {
		return t.Subscription == s.ID && t.Action == string(feed.ActionChange)
	})
	if s.CutOver != 0 || s.Continues || changed {
		return out, nil
	}
	starts, err := b.catalog.Starts(s.Offering, s.CreatedAt)
	if err != nil {
		return nil, err
	}
	for _, p := range starts {
		if p.Plan.IsAddOn() { // an add-on that is bought while its plan is stopped begins later
			break
		}
		missed, err := b.missedBetween(s, p, next[fee{p.Plan.ID, p.Component}])
		if err != nil {
			return nil, err
		}
		out = append(out, missed...)
	}
	return out, nil
}

// missedBetween lists the periods that are missing after one. next is the following period of that fee, or nil.
func (b *batch) missedBetween(s *service, last, next *timeline.Period) (out []*timeline.Period, _ error) {
	if next != nil && (!next.From.After(last.Until) || !onTime(next)) {
		return nil, nil
	}
	if next == nil && s.ClosedAt == 0 && s.CheckedAt < last.Until.Unix() { // it may turn out to be unpaid
		s.reviewAt(last.Until.Unix() + lateBy)
		return nil, nil
	}
	since := last.From.Unix()
	if last.From.Equal(last.Until) { // the service's start, which its region may date a little earlier
		since = 0
	}
	p := last
	for p.Until.Unix() < s.Watermark {
		var err error
		if p, err = b.catalog.Following(p); p == nil {
			return out, err
		}
		if next != nil && p.Until.After(next.From) {
			return out, nil
		}
		if dueAt(p)+lateBy > s.Watermark {
			s.reviewAt(dueAt(p) + lateBy)
			return out, nil
		}
		if !b.ran(s, p, since, dueAt(p)+lateBy) {
			return out, nil
		}
		out = append(out, p)
	}
	s.reviewAt(p.Until.Unix() + lateBy)
	return out, nil
}

func dueAt(p *timeline.Period) int64 {
	if p.Fee.Due == tariff.Arrears {
		return p.Until.Unix()
	}
	return p.From.Unix()
}

// onTime reports whether a period is an ordinary renewal. Any other may have restarted a service.
func onTime(p *timeline.Period) bool {
	_, of := p.Share()
	return p.Priced() && of == 0 && p.BookedAt() <= dueAt(p)+lateBy
}

// ran reports whether nothing has stopped a service between two instants. An add-on also stops with its account's plans.
func (b *batch) ran(s *service, p *timeline.Period, from, until int64) bool {
	if s.ClosedAt != 0 && s.ClosedAt <= until {
		return false
	}
	for _, t := range b.turns[s.Account] {
		if t.At < from || t.Subscription != s.ID && !p.Plan.IsAddOn() {
			continue
		}
		if t.At > until { // a start means that it was stopped before
			return t.stops(p.Plan.ID)
		}
		if t.stops(p.Plan.ID) {
			return false
		}
	}
	if s.Stopped { // nothing says since when
		s.reviewAt(atOnce)
	}
	return !s.Stopped
}
