package impact

import (
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/projection/evidence"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/uptime"
)

// measureBatch is how many lines' usage records are read at once.
const measureBatch = 250

// measure finds the time that each line has lost, once the outage is over and the line's accounting is complete.
func (v *survey) measure(ctx context.Context, lines []*line) error {
	if v.ResolvedAt == nil {
		return nil
	}
	if err := v.askRegions(ctx, lines, func(*line) bool { return true }); err != nil {
		return err
	}
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return !v.complete[l.Home] })
	for some := range slices.Chunk(lines, measureBatch) {
		if err := v.read(ctx, func(ctx context.Context, tx store.Tx) error {
			return v.measureSome(ctx, tx, some)
		}); err != nil {
			return err
		}
	}
	return nil
}

func (v *survey) measureSome(ctx context.Context, tx store.Tx, lines []*line) error {
	owners := db.Column(lines, func(l *line) string { return l.Account })
	recorded, err := evidence.Worked(ctx, tx, owners, v.StartedAt, *v.ResolvedAt)
	if err != nil {
		return err
	}
	newest, err := evidence.LastSeen(ctx, tx, idsOf(lines), v.env.Now())
	if err != nil {
		return err
	}
	counting, err := evidence.CountBytes(ctx, tx, idsOf(lines))
	if err != nil {
		return err
	}
	all, err := events.Since(ctx, tx, customersOf(lines), time.Time{},
		events.ServiceSuspended, events.ServiceResumed, events.PauseStarted, events.PauseEnded, observe.OrderExecuted)
	if err != nil {
		return err
	}
	history := map[string][]*events.Event{}
	for i := range all {
		history[all[i].Subscription] = append(history[all[i].Subscription], &all[i])
	}
	declared := uptime.Span{From: v.StartedAt.Unix(), To: v.ResolvedAt.Unix()}
	for _, l := range lines {
		l.declared = uptime.Union(declared).Without(l.stops(history[l.ID])...)
		worked := uptime.Union(slices.Concat(l.live.Worked, recorded[l.ID].Worked)...)
		if len(worked) == 0 && !slices.Contains(counting, l.ID) { // its NAS may count no bytes
			worked = uptime.Union(slices.Concat(l.live.Unproven, recorded[l.ID].Unproven)...)
		}
		l.lost = l.declared.Without(worked...)
		redialled := newest[l.ID].StartedAt.Unix() >= declared.To || l.live.Unproven.Hull().From >= declared.To
		switch {
		case declared.To <= declared.From: // planned work was cancelled
			l.state = Back
		case len(l.declared) == 0:
			l.state = Stopped
		case worked.Hull().To >= declared.To || redialled:
			l.state = Back
		case l.place.NAS == "":
			l.state, l.place.NAS = Unseen, v.Scope.NAS
		default:
			l.state = Down
		}
	}
	return nil
}

// stops returns the times in which a line had no right to service. Its events are in the order of time.
func (l *line) stops(history []*events.Event) []uptime.Span {
	stops := []uptime.Span{{To: time.UnixMicro(l.CreatedAt).Unix()}}
	since, seen := map[string]int64{}, map[string]bool{} // by cause
	for _, e := range history {
		cause, begins := causeOf(e)
		at := e.At
		if due, err := time.Parse(time.RFC3339, e.Data["since"]); err == nil { // the centre learns of it later
			at = due
		}
		switch from, stopped := since[cause]; {
		case cause == "":
		case begins && !stopped:
			since[cause] = at.Unix()
		case !begins && (stopped || cause == barred && !seen[cause]): // it may have been imported as barred
			stops = append(stops, uptime.Span{From: from, To: at.Unix()})
			delete(since, cause)
		}
		seen[cause] = true
	}
	if l.Barred && !seen[barred] {
		since[barred] = 0
	}
	if l.Terminated && !seen[terminated] {
		since[terminated] = time.UnixMicro(l.ClosedAt).Unix()
	}
	for _, from := range since {
		stops = append(stops, uptime.Span{From: from, To: math.MaxInt64})
	}
	return stops
}

const barred, terminated = "barred", "terminated"

// causeOf says which stop of a service an event begins or ends, if any.
func causeOf(e *events.Event) (cause string, begins bool) {
	switch action := e.Data["action"]; {
	case e.Kind == events.ServiceSuspended || e.Kind == events.ServiceResumed:
		return "unpaid", e.Kind == events.ServiceSuspended
	case e.Kind == events.PauseStarted || e.Kind == events.PauseEnded:
		return "pause " + e.Data["pause"], e.Kind == events.PauseStarted
	case action == string(feed.ActionBar) || action == string(feed.ActionUnbar):
		return barred, action == string(feed.ActionBar)
	case action == string(feed.ActionTerminate):
		return terminated, true
	}
	return "", false
}
