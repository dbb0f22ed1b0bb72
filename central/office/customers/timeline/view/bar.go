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

// bar has a lane for each fee that runs beside another, and below them a strip each for returned days and pauses.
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
	b.addStrip(ctx, rows, returned, web.OK, web.T(ctx, "Given back"))
	b.addStrip(ctx, rows, paused, web.Neutral, web.T(ctx, "Paused"))
	return b
}

func (b *bar) markOf(ctx context.Context, r *row) mark {
	const narrowest = 200 // a mark has at least this part of the bar
	length := max(cmp.Or(r.until, b.until).Sub(r.from), b.until.Sub(b.from)/narrowest)
	return mark{shape: r.shape, x: b.x(r.from), width: b.share(length), title: web.Join(ctx, r.days(ctx), r.what.Text, r.amount)}
}

// addLanes puts each period into the first lane that is free. Each plan has its own colour.
func (b *bar) addLanes(ctx context.Context, rows []row) {
	tones := []web.Tone{web.Info, "violet", "teal", "magenta"}
	names := map[shape]string{charged: web.T(ctx, "Charged"), foreign: web.T(ctx, "Paid earlier"), coming: web.T(ctx, "Scheduled")}
	var ends []time.Time
	var plans []string
	for i := range rows {
		r := &rows[i]
		if names[r.shape] == "" || !r.until.After(r.from) {
			continue
		}
		lane := slices.IndexFunc(ends, func(end time.Time) bool { return end.Before(r.from.Add(time.Hour)) })
		if lane < 0 {
			lane, ends = len(ends), append(ends, r.until)
		}
		ends[lane] = r.until
		if !slices.Contains(plans, r.plan) {
			plans = append(plans, r.plan)
		}
		m := b.markOf(ctx, r)
		m.y, m.height, m.tone = b.height+lane*laneHeight, laneHeight-gap, tones[slices.Index(plans, r.plan)%len(tones)]
		m.name, m.amount = r.what.Text, r.amount
		b.add(m, names[r.shape])
	}
	b.height += len(ends) * laneHeight
}

func (b *bar) addStrip(ctx context.Context, rows []row, of shape, tone web.Tone, name string) {
	top := b.height
	for i := range rows {
		if rows[i].shape == of {
			m := b.markOf(ctx, &rows[i])
			m.y, m.height, m.tone = top, stripHeight-gap, tone
			b.add(m, name)
			b.height = top + stripHeight
		}
	}
}

// add adds a mark, and names its shape in the legend.
func (b *bar) add(m mark, name string) {
	b.marks = append(b.marks, m)
	if !slices.ContainsFunc(b.legend, func(had mark) bool { return had.shape == m.shape }) {
		b.legend = append(b.legend, mark{shape: m.shape, tone: m.tone, name: name})
	}
}
