package advisor

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"time"

	"meridian/central/core/statements/usage"
	"meridian/central/office/kit/calendar"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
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
func (q *comparison) usage(p *purchase, term trial.Term) (iter.Seq[trial.Event], []Reason) {
	from := term.From
	if p.stays() {
		if from = calendar.AddMonths(from, -1); from.Before(q.joined) {
			from = q.joined
		}
	}
	switch {
	case !p.used:
		return slices.Values([]trial.Event{}), nil
	case q.days > 0:
		return q.repeated(p, from, term.Until)
	}
	return q.stated(p, from, term.From), nil
}

// stated gives each line one session a day, and spreads each month's traffic evenly over them.
func (q *comparison) stated(p *purchase, from, start time.Time) iter.Seq[trial.Event] {
	online, bytes, lines := time.Duration(q.Hours)*time.Hour, q.monthlyBytes(), int64(p.lines)
	return func(yield func(trial.Event) bool) {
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
				e := trial.Event{Subscription: strconv.FormatInt(n%lines, 10), Start: stamp(end.Add(-length)), End: stamp(end)}
				for i := range p.Usage {
					u := &p.Usage[i]
					if !u.Meters(p.Offering) || !u.Sessions() || quantities[u.Unit] == 0 {
						continue
					}
					if e.Usage, e.Quantity = u.Name, sheet.Quantity(quantities[u.Unit], u.Unit); !yield(e) {
						return
					}
				}
			}
		}
	}
}

// repeated replays the sample again and again.
func (q *comparison) repeated(p *purchase, from, until time.Time) (iter.Seq[trial.Event], []Reason) {
	type timed struct {
		usage.Event
		start, end time.Time
	}
	var sample []timed
	for _, e := range q.sample {
		by := q.offering(e.Usage.Offering)
		if by == nil || int(e.Usage.OfferingVersion-1) >= len(by.Versions) {
			continue
		}
		events, ok := usage.EventsAs(p.Offering, &by.Versions[e.Usage.OfferingVersion-1], e)
		if !ok && !p.stays() {
			return nil, []Reason{{"extra", cmp.Or(e.Usage.Service, by.Service)}}
		}
		for _, x := range events {
			start, _ := time.Parse(time.RFC3339, x.Start) // EventsAs wrote both
			end, _ := time.Parse(time.RFC3339, x.End)
			sample = append(sample, timed{x, start, end})
		}
	}
	period := time.Duration(q.days) * day
	return func(yield func(trial.Event) bool) {
		for shift := -period; len(sample) > 0 && sample[0].start.Add(shift).Before(until); shift += period {
			for i := range sample {
				x := &sample[i]
				start := x.start.Add(shift)
				if !start.Before(from) && start.Before(until) && !yield(trial.Event{Subscription: "0", Usage: x.Usage, Session: x.Session + shift.String(),
					Start: stamp(start), End: stamp(x.end.Add(shift)), Quantity: x.Quantity, Destination: x.Destination, Zone: x.Zone}) {
					return
				}
			}
		}
	}, nil
}
