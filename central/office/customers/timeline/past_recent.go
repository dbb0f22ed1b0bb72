package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// Recent is Past for a caller that shows only the newest periods. shown returns how many those are. Older periods may
// lack their invoice lines and credits, whose documents are then not read.
func Recent(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, shown func([]*Period) int,
) ([]*Period, error) {
	services, all, err := readPeriods(ctx, tx, env, []string{subscription}, nil)
	s, periods := services[subscription], all[subscription]
	if err != nil || len(periods) == 0 {
		return nil, err
	}
	if first := cleanStart(periods, len(periods)-shown(periods)); first > 0 {
		p := periods[first]
		if err := readPastDocuments(ctx, tx, services, p.Date(p.From)); err != nil {
			return nil, err
		}
		if s.divideAt(p) {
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

// divideAt removes the outages before a period. It reports whether no line and no outage crosses the period's start.
func (s *pastService) divideAt(p *Period) (clean bool) {
	day, start := p.Date(p.From), p.From.Unix()
	s.outages = slices.DeleteFunc(s.outages, func(o pastOutage) bool { return o.Lost.Hull().To <= start })
	return !slices.ContainsFunc(s.lines, func(l pastLine) bool { return l.PeriodFrom.Before(day) }) &&
		!slices.ContainsFunc(s.outages, func(o pastOutage) bool { return o.Lost.Hull().From < start })
}
