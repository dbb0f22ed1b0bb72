package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care/status"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
)

// scheduledPause reports whether an order starts or ends a pause on a date, so that it is open by design.
func scheduledPause(o *orders.Order) bool {
	return (o.Action == feed.ActionPause || o.Action == feed.ActionResume) && o.NotBefore != 0
}

// addPauses lists the service's pauses. A region that does not respond follows their dates by itself, so the standing
// is then estimated from those.
func (x *serviceFacts) addPauses(out *status.Service, standing *feed.Standing, now time.Time) {
	zone, err := zones.Load(zones.Latest, x.offering.Zone)
	if err != nil {
		zone = time.UTC
	}
	day := func(at int64) string { return time.Unix(at, 0).In(zone).Format(time.DateOnly) }
	for _, p := range x.pauses {
		pause := status.Pause{ID: p.ID, Cause: p.Cause, From: day(max(p.From, p.PlacedAt/1_000_000))}
		if p.Until != 0 {
			if pause.Until = day(p.Until); p.Until <= now.Unix() {
				continue
			}
		}
		if x.live.Standing != nil {
			pause.Running = slices.ContainsFunc(standing.Pauses, func(running feed.Pause) bool { return running.Order == p.ID })
		} else {
			received := x.heardAt.After(micros(p.PlacedAt))
			pause.Running = p.State == orders.PauseActive || received && p.From != 0 && p.From <= now.Unix()
			if pause.Running && !x.sub.Barred && standing.Blocked != feed.BlockedSuspended {
				standing.Blocked = map[string]string{feed.PauseHoliday: feed.BlockedPaused, feed.PauseDebt: feed.BlockedSuspended}[p.Cause]
			}
		}
		out.Pauses = append(out.Pauses, pause)
	}
}

// readOverdue asks collections what lifts the suspensions of the listed services.
func (s *service) readOverdue(ctx context.Context, tx store.Tx, f *overviewFacts) (err error) {
	for i := range f.services {
		x := &f.services[i]
		a := f.account(x.sub.Account)
		if a.overdue == 0 && slices.ContainsFunc(x.pauses, func(p orders.Pause) bool { return p.Cause == feed.PauseDebt }) {
			if a.overdue, err = s.OverdueToRestore(ctx, tx, a.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
