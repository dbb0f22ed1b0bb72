package leaving

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// finding says that a service was found unpaid since some time, or without one that it no longer was.
type finding struct {
	Subscription, Cause string
	At                  time.Time
	Since               *time.Time
}

// order is an executed order. Target is a pause's cause, or the pause that a resumption ends.
type order struct {
	ID, Subscription, Target string
	Action                   feed.Action
	DoneAt                   int64
}

type lineRow struct {
	ID, Account, Offering, Cause              string
	CreatedAt, ClosedAt, LapsedBefore, Booked int64
	Terminated, Imported                      bool
	AsOf, UnpaidSince                         *time.Time
}

func groupBy[T any](rows []T, key func(T) string) map[string][]T {
	out := map[string][]T{}
	for _, r := range rows {
		out[key(r)] = append(out[key(r)], r)
	}
	return out
}

// readLines reads the services of accounts, by account and in the order of their ids. It uses only what a rebuild of the
// projections keeps, apart from the watermark.
func (s *service) readLines(ctx context.Context, tx store.Tx, accounts []string) (map[string][]*line, error) {
	rows, err := db.Rows[lineRow](ctx, tx, "read services", `SELECT s.id, s.account, s.offering, s.created_at, s.closed_at,
			s.terminated, s.cut_over <> 0 AS imported, t.as_of, t.unpaid_since, coalesce(t.cause, '') AS cause,
			CASE WHEN s.paid_until < s.cut_over AND s.paid_until > s.since THEN s.paid_until * 1000000 ELSE 0 END AS lapsed_before,
			coalesce((SELECT max(c.watermark) FROM published.projection_cursors AS c WHERE c.region = s.home), 0) AS booked
		FROM published.subscriptions AS s LEFT JOIN published.subscription_status AS t ON t.subscription = s.id
		WHERE s.account = ANY($1::TEXT[]) ORDER BY s.account, s.id`, accounts)
	if err != nil {
		return nil, err
	}
	findings, err := db.Rows[finding](ctx, tx, "read unpaid events", `SELECT e.subscription, e.cause, e.at, e.since
		FROM published.accounts AS a JOIN published.unpaid_events AS e ON e.customer = a.customer AND e.account = a.id
		WHERE a.id = ANY($1::TEXT[]) ORDER BY e.at`, accounts)
	if err != nil {
		return nil, err
	}
	orders, err := db.Rows[order](ctx, tx, "read stops", `SELECT id, subscription, action, done_at,
			coalesce(body::JSONB ->> 'to', '') AS target
		FROM published.orders WHERE account = ANY($1::TEXT[]) AND status = 'executed' ORDER BY done_at, placed_at`, accounts)
	if err != nil {
		return nil, err
	}
	postpaid, err := s.Core.Payments.PostpaidTx(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	findingsOf := groupBy(findings, func(f finding) string { return f.Subscription })
	ordersOf := groupBy(orders, func(o order) string { return o.Subscription })
	rowsOf := groupBy(rows, func(r lineRow) string { return r.Account })
	out, offerings := map[string][]*line{}, map[string]*tariff.Offering{}
	for _, r := range rows {
		l := r.line(findingsOf[r.ID], ordersOf[r.ID])
		if !postpaid[r.Account] {
			l.prepaidUntil = forever
		}
		out[r.Account] = append(out[r.Account], l)
		if len(rowsOf[r.Account]) == 1 {
			continue
		}
		if offerings[r.Offering] == nil {
			latest, err := s.Core.Catalog.Latest(ctx, tx, "offering", r.Offering)
			if err != nil {
				return nil, err
			}
			offerings[r.Offering] = &latest
		}
		l.offering = offerings[r.Offering]
	}
	return out, nil
}

func (r *lineRow) line(findings []finding, orders []order) *line {
	l := &line{id: r.ID, created: r.CreatedAt, ended: forever, lapsedBefore: r.LapsedBefore, known: r.Booked * 1_000_000}
	if r.AsOf != nil {
		l.known = max(l.known, r.AsOf.UnixMicro())
	}
	if r.Terminated {
		l.ended = max(r.ClosedAt, r.CreatedAt) // unless an order says when
	}
	if r.UnpaidSince != nil { // its event may be missing, or have an earlier cause
		findings = append(findings, finding{Cause: r.Cause, Since: r.UnpaidSince})
	}
	for _, f := range findings {
		switch {
		case f.Since == nil:
			endOpen(l.lapses, f.At.UnixMicro())
			endOpen(l.cutOffs, f.At.UnixMicro())
		case f.Cause == "", f.Cause == projection.CauseInDebt:
			l.lapses = append(l.lapses, span{f.Since.UnixMicro(), forever})
		default:
			l.cutOffs = append(l.cutOffs, span{f.Since.UnixMicro(), forever})
		}
	}
	for i, o := range orders {
		switch {
		case o.Action == feed.ActionTerminate:
			l.ended = o.DoneAt
		case o.Action == feed.ActionBar:
			l.bars = append(l.bars, span{o.DoneAt, forever})
		case o.Action == feed.ActionUnbar && r.Imported && l.bars == nil: // it was imported with the bar
			l.bars = []span{{l.created, o.DoneAt}}
		case o.Action == feed.ActionUnbar:
			endOpen(l.bars, o.DoneAt)
		case o.Action == feed.ActionPause && o.Target == feed.PauseDebt:
			l.debts = append(l.debts, pauseOf(o, orders[i:]))
		case o.Action == feed.ActionPause:
			l.holidays = append(l.holidays, pauseOf(o, orders[i:]))
		}
	}
	return l
}

func endOpen(spans []span, at int64) {
	for i := range spans {
		spans[i].till = min(spans[i].till, at)
	}
}

func pauseOf(pause order, later []order) span {
	for _, o := range later {
		if o.Action == feed.ActionResume && (o.Target == "" || o.Target == pause.ID) {
			return span{pause.DoneAt, o.DoneAt}
		}
	}
	return span{pause.DoneAt, forever}
}
