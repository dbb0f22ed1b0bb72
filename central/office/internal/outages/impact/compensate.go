package impact

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"meridian/central/access"
	"meridian/central/fault"
	"meridian/central/office/billing"
	"meridian/central/office/db"
	"meridian/central/office/internal/losttime"
	"meridian/central/office/tickets"
	"meridian/central/store"
	"meridian/internal/uptime"
)

// Uncredited lists the services to which a mass change can apply an outage's compensation, the longest down first.
func Uncredited(ctx context.Context, tx store.Tx, user access.Principal, id string, limit int) ([]string, error) {
	o, err := load(ctx, tx, id)
	switch {
	case errors.Is(err, store.ErrNotFound), len(o.Regions) > 0 && !slices.ContainsFunc(o.Regions, user.InRegion):
		return nil, fault.Missing("outage", id, "the outage", "choose one from the list")
	case err != nil:
		return nil, err
	case o.MeasuredAt == nil:
		return nil, fault.New(fault.Conflict, "outage", id, notMeasured,
			"resolve the outage, and wait until its page shows the lost time")
	}
	ids, err := db.Values[string](ctx, tx, "list uncredited lines", `SELECT subscription FROM outage_lines AS l
		WHERE `+visibleLines+` AND NOT credited AND lost_seconds > 0 ORDER BY lost_seconds DESC, subscription LIMIT $3`,
		id, user.Regions, limit)
	if err == nil && len(ids) == 0 {
		return nil, fault.New(fault.Conflict, "outage", id, "no line is left to credit", "see the outage's lines")
	}
	return ids, err
}

// DeclaredLateBy reports whether a user has announced an outage more than an hour after its start, or has corrected it
// after its end.
func DeclaredLateBy(ctx context.Context, tx store.Tx, id, login string) (bool, error) {
	return db.Value[bool](ctx, tx, "find who declared an outage", `SELECT EXISTS (SELECT 1
		FROM outages AS o, jsonb_array_elements(o.history) AS h (step)
		WHERE o.id = $1 AND h.step ->> 'author' = $2::TEXT AND (h.step ->> 'kind' = 'corrected'
			OR h.step ->> 'kind' = 'announced' AND (h.step ->> 'at')::TIMESTAMPTZ > o.started_at + INTERVAL '1 hour'))`,
		id, login)
}

const notMeasured = "the lost time is not measured yet"

// Grant is a credit that is stored, and has no credit note yet.
type Grant struct {
	losttime.Credit
	Invoiced bool // all of its fees are
}

func refuse(why string) error { return fault.New(fault.Conflict, "", "", why, "") }

// Grant stores the credit of the line that c names. A line that gets none is a fault, and the caller must roll back.
func (r *CompensationRule) Grant(
	ctx context.Context, tx store.Tx, bills *billing.Service, c losttime.Credit,
) (*Grant, error) {
	g := &Grant{Credit: c}
	lost, err := r.takeLostTime(ctx, tx, c.Outage, c.Subscription)
	if err != nil {
		return nil, err
	}
	earlier, err := losttime.Credited(ctx, tx, c.Account, c.Subscription)
	if err != nil {
		return nil, err
	}
	g.Lost = lost.Without(earlier...)
	perDay := r.perDay(c.Currency)
	g.Fixed = perDay * (begunDays(lost.Seconds()) - begunDays(lost.Seconds()-g.Lost.Seconds()))
	if len(g.Lost) == 0 || perDay > 0 && g.Fixed == 0 {
		return nil, refuse(creditedBefore)
	}
	if g.Invoiced, err = bills.PriceLostTime(ctx, tx, &g.Credit); err != nil {
		return nil, err
	}
	if g.Pending == 0 {
		return nil, refuse("no fee is left to credit for this time")
	}
	if g.SetOff, err = tickets.CountPenalties(ctx, tx, &g.Credit); err != nil {
		return nil, err
	}
	g.Pending -= g.SetOff
	return g, g.Save(ctx, tx)
}

const creditedBefore = "this time has already been credited"

// takeLostTime marks a line as credited, and returns the time that the rule credits.
func (r *CompensationRule) takeLostTime(ctx context.Context, tx store.Tx, id, subscription string) (uptime.Spans, error) {
	l, err := db.Row[struct {
		Lost                     uptime.Spans
		State                    string
		Credited                 bool
		MeasuredAt, PlannedUntil *time.Time
	}](ctx, tx, "read a line's lost time", `SELECT l.lost, l.state, l.credited, o.measured_at, o.planned_until
		FROM outage_lines AS l JOIN outages AS o ON o.id = l.outage WHERE l.outage = $1 AND l.subscription = $2`, id, subscription)
	measured := l.Lost
	exempt := r.PlannedExempt && l.PlannedUntil != nil
	if exempt {
		l.Lost = l.Lost.Within(l.PlannedUntil.Unix(), math.MaxInt64)
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, refuse("the outage no longer includes this line")
	case err != nil:
		return nil, err
	case l.MeasuredAt == nil:
		return nil, refuse(notMeasured)
	case l.Credited:
		return nil, refuse(creditedBefore)
	case exempt && len(l.Lost) == 0:
		return nil, refuse("planned work is exempt")
	case l.Lost.Seconds() < max(60*r.MinimumMinutes, 1):
		return nil, refuse("the line was down for less than the minimum")
	case l.State == Down && mayStillReport(measured, *l.MeasuredAt):
		return nil, refuse("the line may still report traffic: compensate again two hours after the end")
	}
	_, err = db.Exec(ctx, tx, "mark a line as credited",
		`UPDATE outage_lines SET credited = true WHERE outage = $1 AND subscription = $2`, id, subscription)
	return l.Lost, err
}

// mayStillReport reports whether a line's last silence is so short that its next accounting request may cover it.
func mayStillReport(lost uptime.Spans, measuredAt time.Time) bool {
	return measuredAt.Unix()-lost[len(lost)-1].From <= uptime.LongestInterval
}

// Forget discards the measurement of an outage whose scope or times were wrong. It refuses once a line is credited.
func Forget(ctx context.Context, tx store.Tx, id string) error {
	n, err := db.Exec(ctx, tx, "discard a measurement", `UPDATE outages SET measured_at = NULL WHERE id = $1
		AND NOT EXISTS (SELECT 1 FROM outage_lines WHERE outage = $1 AND credited)`, id)
	if err == nil && n == 0 {
		return fault.New(fault.Conflict, "id", id, "the outage has been compensated", "announce a new outage")
	}
	return err
}
