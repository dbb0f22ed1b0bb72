package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/internal/web"
)

// Sizes in pixels. Widths are in per cent of the bar.
const (
	laneHeight  = 44
	stripHeight = 12
	gap         = 3
	labelHeight = 18
)

// bar has a lane for each fee that runs beside another, and below them strips for changes, returned days and pauses.
// No two marks overlap.
type bar struct {
	from, until time.Time
	marks       []mark
	height      int // without the dates
	legend      []mark
}

type mark struct {
	shape               shape
	tone                web.Tone
	x, width            string
	y, height           int
	name, amount, title string
}

// x returns where an instant is.
func (b *bar) x(at time.Time) string { return b.share(at.Sub(b.from)) }

func (b *bar) share(d time.Duration) string {
	return fmt.Sprintf("%.2f%%", 100*d.Seconds()/b.until.Sub(b.from).Seconds())
}

func barOf(ctx context.Context, rows []row) *bar {
	now := web.LocaleOf(ctx).Now
	b := &bar{from: now, until: now.AddDate(0, 0, 1), height: labelHeight}
	for i := range rows {
		b.from = slices.MinFunc([]time.Time{b.from, rows[i].from}, time.Time.Compare)
		b.until = slices.MaxFunc([]time.Time{b.until, rows[i].from, rows[i].until}, time.Time.Compare)
	}
	b.addLanes(ctx, rows)
	b.addStrip(ctx, rows, ordered, web.Warn, web.T(ctx, "Changes"))
	b.addStrip(ctx, rows, returned, web.OK, web.T(ctx, "Given back"))
	b.addStrip(ctx, rows, paused, web.Neutral, web.T(ctx, "Paused"))
	return b
}

// narrowest is the shortest time that a mark of a strip takes.
func (b *bar) narrowest() time.Duration { return b.until.Sub(b.from) / 200 }

func (b *bar) markOf(ctx context.Context, r *row, until time.Time) mark {
	title := web.Join(ctx, r.days(ctx), r.what.Text, r.what.Note, r.amount)
	return mark{shape: r.shape, x: b.x(r.from), width: b.share(until.Sub(r.from)), title: title}
}

// lanes has the end of the last mark of each lane.
type lanes []time.Time

// take returns the first lane that is free from an instant on.
func (l *lanes) take(from, until time.Time) int {
	lane := slices.IndexFunc(*l, func(end time.Time) bool { return !end.After(from) })
	if lane < 0 {
		lane, *l = len(*l), append(*l, until)
	}
	(*l)[lane] = until
	return lane
}

// drawnUntil ends a period where its last days were given back, or where another plan or the same fee takes its place.
func drawnUntil(r *row, later []row) time.Time {
	until := cmp.Or(r.servedUntil, r.until)
	for i := range later {
		if next := &later[i]; (next.plan != r.plan || next.fee == r.fee) && next.from.Before(until) {
			until = next.from
		}
	}
	return until
}

// addLanes puts each period into the first lane that is free. Each plan has its own colour.
func (b *bar) addLanes(ctx context.Context, rows []row) {
	tones := []web.Tone{web.Info, "violet", "teal", "magenta"}
	names := map[shape]string{charged: web.T(ctx, "Charged"), foreign: web.T(ctx, "Paid earlier"), coming: web.T(ctx, "Scheduled")}
	periods := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return names[r.shape] == "" || !r.until.After(r.from) })
	slices.SortStableFunc(periods, func(a, b row) int { return a.from.Compare(b.from) })
	var taken lanes
	var plans []string
	for i := range periods {
		r := &periods[i]
		until := drawnUntil(r, periods[i+1:])
		if !until.After(r.from) {
			continue
		}
		if !slices.Contains(plans, r.plan) {
			plans = append(plans, r.plan)
		}
		m := b.markOf(ctx, r, until)
		m.y, m.height = b.height+taken.take(r.from, until)*laneHeight, laneHeight-gap
		m.name, m.amount, m.tone = r.what.Text, r.amount, tones[slices.Index(plans, r.plan)%len(tones)]
		b.add(m, names[r.shape])
	}
	b.height += len(taken) * laneHeight
}

func (b *bar) addStrip(ctx context.Context, rows []row, of shape, tone web.Tone, name string) {
	var taken lanes
	for i := range rows {
		r := &rows[i]
		if r.shape != of {
			continue
		}
		until := r.from.Add(max(cmp.Or(r.until, b.until).Sub(r.from), b.narrowest()))
		m := b.markOf(ctx, r, until)
		m.y, m.height, m.tone = b.height+taken.take(r.from, until)*stripHeight, stripHeight-gap, tone
		b.add(m, name)
	}
	b.height += len(taken) * stripHeight
}

// add adds a mark, and names its shape in the legend.
func (b *bar) add(m mark, name string) {
	b.marks = append(b.marks, m)
	if !slices.ContainsFunc(b.legend, func(had mark) bool { return had.shape == m.shape }) {
		b.legend = append(b.legend, mark{shape: m.shape, tone: m.tone, name: name})
	}
}
