package advisor

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"time"

	"meridian/central/core/statements/usage"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/kit/calendar"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// monthlyBytes is the stated traffic, or the sample's in 30 days.
func (q *comparison) monthlyBytes() (n int64) {
	if q.TrafficGB != nil {
		return *q.TrafficGB * 1e9
	}
	for _, e := range q.sample {
		n += int64(e.Usage.InOctets + e.Usage.OutOctets)
	}
	return n / int64(max(q.days, 1)) * 30
}

// usage returns a purchase's usage in order of time. On the present plan it starts a month before the term, so that
// the running period's allowances are partly used.
func (q *comparison) usage(p *purchase, term term) (iter.Seq[whatif.Use], []Reason) {
	from := term.From
	if p.stays() {
		if from = calendar.AddMonths(from, -1); from.Before(q.joined) {
			from = q.joined
		}
	}
	switch {
	case !p.used:
		return slices.Values([]whatif.Use{}), nil
	case q.days > 0:
		return q.repeated(p, from, term.Until)
	}
	return q.stated(p, from, term.From), nil
}

// stated gives each line one session a day, and spreads each month's traffic evenly over them.
func (q *comparison) stated(p *purchase, from, start time.Time) iter.Seq[whatif.Use] {
	online, bytes, lines := time.Duration(q.Hours)*time.Hour, q.monthlyBytes(), int64(p.lines)
	return func(yield func(whatif.Use) bool) {
		for month := -1; month < q.Months; month++ {
			first := calendar.AddMonths(start, month)
			sessions := int64(calendar.AddMonths(start, month+1).Sub(first).Round(day)/day) * lines
			for n := range sessions {
				midnight := first.AddDate(0, 0, int(n/lines))
				if midnight.Before(from) {
					continue
				}
				end := midnight.AddDate(0, 0, 1)
				length := min(online, end.Sub(midnight))
				quantities := map[tariff.Unit]int64{tariff.Bytes: bytes*(n+1)/sessions - bytes*n/sessions, tariff.Seconds: int64(length / time.Second)}
				e := whatif.Use{Subscription: strconv.FormatInt(n%lines, 10), Start: end.Add(-length), End: end}
				for i := range p.Usage {
					u := &p.Usage[i]
					if !u.Meters(p.Offering) || !u.Sessions() || quantities[u.Unit] == 0 {
						continue
					}
					e.Component, e.Quantity = u.Name, sheet.Quantity(quantities[u.Unit], u.Unit)
					if !yield(e) {
						return
					}
				}
			}
		}
	}
}

// repeated replays the sample again and again.
func (q *comparison) repeated(p *purchase, from, until time.Time) (iter.Seq[whatif.Use], []Reason) {
	var sample []whatif.Use
	for _, e := range q.sample {
		by := q.offering(e.Usage.Offering)
		if by == nil || int(e.Usage.OfferingVersion-1) >= len(by.Versions) {
			continue
		}
		events, ok := usage.EventsAs(p.Offering, &by.Versions[e.Usage.OfferingVersion-1], e)
		if !ok && !p.stays() {
			return nil, []Reason{{"extra", cmp.Or(e.Usage.Service, by.Service)}}
		}
		sample = append(sample, whatif.Recorded(events)...)
	}
	period := time.Duration(q.days) * day
	return func(yield func(whatif.Use) bool) {
		for n := -1; len(sample) > 0 && sample[0].Start.Add(time.Duration(n)*period).Before(until); n++ {
			for _, u := range sample {
				at := u.Start.Add(time.Duration(n) * period)
				u.Subscription = "0"
				if !at.Before(from) && at.Before(until) && !yield(u.Again(at, n)) {
					return
				}
			}
		}
	}, nil
}
