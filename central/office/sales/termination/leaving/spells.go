package leaving

import (
	"cmp"
	"math"
	"slices"

	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/tariff"
)

// Times are Unix microseconds.
const (
	minute  int64 = 60_000_000
	hour          = 60 * minute
	day           = 24 * hour
	forever int64 = math.MaxInt64
)

// span has its start and not its end.
type span struct{ from, till int64 }

func (s span) has(at int64) bool { return s.from <= at && at < s.till }

func covers(spans []span, at int64) bool {
	return slices.ContainsFunc(spans, func(s span) bool { return s.has(at) })
}

func byStart(a, b span) int { return cmp.Compare(a.from, b.from) }

// union returns spans that are in order and do not touch.
func union(lists ...[]span) (out []span) {
	for _, s := range slices.SortedFunc(slices.Values(slices.Concat(lists...)), byStart) {
		switch last := len(out) - 1; {
		case s.from >= s.till:
		case last >= 0 && s.from <= out[last].till:
			out[last].till = max(out[last].till, s.till)
		default:
			out = append(out, s)
		}
	}
	return out
}

// line is the history of a service.
type line struct {
	id             string
	offering       *tariff.Offering // nil if the account has no other service
	created, ended int64
	lapsedBefore   int64 // the end of its paid time in the old system, if that was before the takeover
	known          int64 // the centre knows all that its region did until then
	prepaidUntil   int64 // only a spell that began before it can end in leaving

	lapses   []span // a fee could not be paid
	debts    []span // it was suspended for debt
	cutOffs  []span // the credit limit stopped it
	holidays []span
	bars     []span
}

// spell is a row of unpaid_spells, with 0 for NULL.
type spell struct {
	Account, Subscription string
	Began, Ended, LeftAt  int64
}

// derive returns the spells of an account's services, and when one of them can next count as left. limit is how long a
// service may be unpaid before that.
func derive(account string, lines []*line, limit int64) (spells []spell, next int64) {
	passToAddOns(lines, func(l *line) *[]span { return &l.holidays })
	passToAddOns(lines, func(l *line) *[]span { return &l.bars })
	for _, l := range lines {
		l.lapses = l.ownLapses(limit)
	}
	passToAddOns(lines, func(l *line) *[]span { return &l.lapses })
	next = forever
	for _, l := range lines {
		for _, s := range union(l.lapses, l.cutOffs) {
			if s.from >= l.ended {
				break
			}
			row := spell{Account: account, Subscription: l.id, Began: s.from}
			if s.till < l.ended {
				row.Ended = s.till
			}
			switch deadline := s.from + limit; {
			case s.from >= l.prepaidUntil || deadline >= min(s.till, l.ended) || !covers(l.lapses, deadline):
			case deadline <= l.known:
				row.LeftAt = deadline
			default:
				next = min(next, deadline)
			}
			spells = append(spells, row)
		}
	}
	return spells, next
}

// ownLapses returns when a service was unpaid, apart from its plans.
func (l *line) ownLapses(limit int64) (out []span) {
	all := slices.Clone(l.lapses)
	for _, debt := range l.debts {
		if debt.from < l.prepaidUntil {
			all = append(all, debt)
		}
	}
	stops := slices.SortedFunc(slices.Values(slices.Concat(l.holidays, l.bars)), byStart)
	for i := range all {
		s := &all[i]
		s.from = max(s.from, l.created)
		if settled := l.created + hour; l.lapsedBefore != 0 && s.has(settled) && !covers(stops, settled) {
			s.from = l.lapsedBefore
		}
		for _, holiday := range l.holidays { // a region calls no paused service unpaid, although nothing was paid
			if holiday.has(s.till) {
				s.till = holiday.till
			}
		}
	}
	for _, s := range union(all) {
		for _, stop := range stops {
			switch {
			case s.from >= s.till || stop.till <= s.from || stop.from >= s.till:
			case stop.from <= s.from+minute: // after a stop, a region dates an unpaid fee from the stop's start
				s.from = stop.till
			case stop.from < s.from+limit && slices.Contains(l.holidays, stop):
				out = append(out, span{s.from, stop.from})
				s.from = stop.till
			}
		}
		out = append(out, s)
	}
	return union(out)
}

// passToAddOns extends each add-on's spans of one kind by the times in which all its plans had such a span.
func passToAddOns(lines []*line, kind func(*line) *[]span) {
	if !slices.ContainsFunc(lines, func(l *line) bool { return l.offering != nil && l.offering.IsAddOn() }) {
		return
	}
	var times []int64
	for _, l := range lines {
		times = append(times, l.created, l.ended)
		for _, s := range *kind(l) {
			times = append(times, s.from, s.till)
		}
	}
	times = slices.Compact(slices.Sorted(slices.Values(times)))
	passed := map[string][]span{}
	for i, at := range times[:len(times)-1] {
		var services []addon.Service
		for _, l := range lines {
			// A plan that ends while it is stopped stays, so that its add-on does not seem to resume before it ends too.
			if stopped := covers(*kind(l), at); stopped || (span{cmp.Or(l.lapsedBefore, l.created), l.ended}).has(at) {
				services = append(services, addon.Service{ID: l.id, Offering: l.offering, Stopped: stopped})
			}
		}
		for _, d := range addon.Suspended(services) {
			passed[d.ID] = append(passed[d.ID], span{at, times[i+1]})
		}
	}
	for _, l := range lines {
		*kind(l) = union(*kind(l), passed[l.id])
	}
}
