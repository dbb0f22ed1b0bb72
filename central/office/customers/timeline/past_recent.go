package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// issuedEarly is more than an invoice's time can be before the booking of its fee, when clocks differ.
const issuedEarly = 7 * 24 * time.Hour

// Recent is Past for a caller that shows only the newest periods. shown returns how many those are. Older periods may
// lack their invoice lines and credits, whose documents are then not read.
func Recent(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, shown func([]*Period) int,
) ([]*Period, error) {
	services, all, err := readPeriods(ctx, tx, env, []string{subscription}, nil)
	s, periods := services[subscription], all[subscription]
	if err != nil || s == nil {
		return nil, err
	}
	if first := cleanStart(periods, len(periods)-shown(periods)); first > 0 {
		since := periods[first].From
		for _, p := range periods[first:] {
			if booked := time.Unix(p.entry.BookedAt, 0); booked.Before(since) {
				since = booked
			}
		}
		if err := readPastDocuments(ctx, tx, services, since.Add(-issuedEarly)); err != nil {
			return nil, err
		}
		if s.dropDocumentsBefore(periods[first]) {
			s.attachDocuments(periods[first:])
			return periods, nil
		}
		s.lines, s.outages = nil, nil
	}
	if err := readPastDocuments(ctx, tx, services, time.Time{}); err != nil {
		return nil, err
	}
	s.attachDocuments(periods)
	return periods, nil
}

// cleanStart returns the last index up to latest from which the periods share no days and no value with earlier ones.
func cleanStart(periods []*Period, latest int) int {
	for i := latest; i > 0; i-- {
		start := periods[i].From
		reaches := func(p *Period) bool { return p.Until.After(start) }
		isEarlier := func(v CarriedValue) bool { return v.Period.From.Before(start) }
		looksBack := func(p *Period) bool { return p.From.Before(start) || slices.ContainsFunc(p.Sources, isEarlier) }
		if !slices.ContainsFunc(periods[:i], reaches) && !slices.ContainsFunc(periods[i:], looksBack) {
			return i
		}
	}
	return 0
}

// dropDocumentsBefore removes the lines and outages of the time before a period. It reports whether they divide there.
func (s *pastService) dropDocumentsBefore(p *Period) (clean bool) {
	day, start := p.Date(p.From), p.From.Unix()
	s.lines = slices.DeleteFunc(s.lines, func(l pastLine) bool { return l.PeriodTo.Before(day) })
	s.outages = slices.DeleteFunc(s.outages, func(o pastOutage) bool { return o.Lost.Hull().To <= start })
	return !slices.ContainsFunc(s.lines, func(l pastLine) bool { return l.PeriodFrom.Before(day) }) &&
		!slices.ContainsFunc(s.outages, func(o pastOutage) bool { return o.Lost.Hull().From < start })
}
