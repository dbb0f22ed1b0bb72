package impact

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/customers/addons"
	"meridian/central/office/kit/feature"
	"meridian/central/office/support/tickets"
	"meridian/internal/pure/region/uptime"
)

// Uncredited lists the services to which a mass change can apply an outage's compensation, the longest down first.
// With declared, it also lists those that have lost nothing by the measurement.
func Uncredited(
	ctx context.Context, tx store.Tx, user access.Principal, id string, declared bool, limit int,
) ([]string, error) {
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
		WHERE `+visibleLines+` AND NOT credited AND (lost_seconds > 0 OR $4::BOOL AND state <> 'stopped')
		ORDER BY lost_seconds DESC, subscription LIMIT $3`, id, user.Regions, limit, declared)
	if err == nil && len(ids) == 0 {
		return nil, fault.New(fault.Conflict, "outage", id, "no line is left to credit", "see the outage's lines")
	}
	return ids, err
}

// NoteUndecided marks the lines in some regions that a compensation will skip as undecided, and unmarks the others. It
// changes a limited number, and returns how many.
func NoteUndecided(ctx context.Context, tx store.Tx, regions []string, id string, declared bool, limit int) (int64, error) {
	o, err := load(ctx, tx, id)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if o.MeasuredAt == nil {
		return 0, nil
	}
	return db.Exec(ctx, tx, "note undecided lines", `UPDATE outage_lines SET undecided = NOT undecided
		WHERE outage = $1 AND subscription IN (SELECT subscription FROM outage_lines AS l
			WHERE `+visibleLines+` AND undecided <> (NOT $4::BOOL AND NOT credited AND state = 'down' AND lost_seconds > 0
				AND (lost -> -1 ->> 'from')::INT8 >= $3) LIMIT $5)`,
		id, regions, o.MeasuredAt.Unix()-uptime.LongestInterval, declared, limit)
}

// Decided is the condition that the outage o has lines in the regions $1 which its last compensation has skipped as
// undecided, and which a later measurement has found down.
const Decided = `o.measured_at > o.resolved_at + INTERVAL '75 minutes' AND EXISTS (SELECT 1 FROM outage_lines AS l
	WHERE l.outage = o.id AND l.undecided AND NOT l.credited AND l.lost_seconds > 0
		AND (cardinality($1::TEXT[]) = 0 OR l.region = ANY($1::TEXT[])))`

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

// Claim asks for the credit of a line.
type Claim struct {
	losttime.Credit
	Declared bool // for the outage's whole time, in place of the measured one
}

// Grant stores the credits of a line and of the add-ons that were down with it. A line that gets none is a fault, and the
// caller must roll back.
func (r *CompensationRule) Grant(
	ctx context.Context, tx store.Tx, env *feature.Env, bills *runs.Service, c Claim,
) (grants []*Grant, _ error) {
	lost, err := r.takeLostTime(ctx, tx, c)
	if err != nil {
		return nil, err
	}
	credits := []losttime.Credit{c.Credit}
	if r.perDay(c.Currency) == 0 { // a fixed amount is for the line as a whole
		dependents, err := addOnsOf(ctx, tx, env, c.Credit, lost.Hull())
		if err != nil {
			return nil, err
		}
		credits = append(credits, dependents...)
	}
	refusal := creditedBefore
	for _, credit := range credits {
		g := &Grant{Credit: credit}
		if err := r.price(ctx, tx, bills, g, lost); err != nil {
			return nil, err
		}
		if len(g.Lost) > 0 {
			refusal = "no fee is left to credit for this time"
		}
		if g.Pending == 0 {
			continue
		}
		if g.SetOff, err = tickets.CountPenalties(ctx, tx, &g.Credit); err != nil {
			return nil, err
		}
		g.Pending -= g.SetOff
		if err := g.Save(ctx, tx); err != nil {
			return nil, err
		}
		grants = append(grants, g)
	}
	if len(grants) == 0 {
		return nil, refuse(refusal)
	}
	return grants, nil
}

// price gives a grant the part of the lost time that has not been credited yet, and what that is worth.
func (r *CompensationRule) price(ctx context.Context, tx store.Tx, bills *runs.Service, g *Grant, lost uptime.Spans) error {
	earlier, err := losttime.Credited(ctx, tx, g.Account, g.Subscription)
	if err != nil {
		return err
	}
	left, perDay := lost.Without(earlier...), r.perDay(g.Currency)
	g.Fixed = perDay * (begunDays(lost.Seconds()) - begunDays(lost.Seconds()-left.Seconds()))
	if len(left) == 0 || perDay > 0 && g.Fixed == 0 {
		return nil
	}
	g.Lost = left
	g.Invoiced, err = bills.PriceLostTime(ctx, tx, &g.Credit)
	return err
}

// addOnsOf returns an empty credit for each add-on that could not work without a line during some time. An add-on with
// network access of its own is measured as a line.
func addOnsOf(
	ctx context.Context, tx store.Tx, env *feature.Env, line losttime.Credit, during uptime.Span,
) (credits []losttime.Credit, _ error) {
	subs, err := env.DB.Accounts(tx).SubscriptionsOf(ctx, line.Account)
	if err != nil {
		return nil, err
	}
	subs = slices.DeleteFunc(subs, func(s accounts.Subscription) bool {
		return s.ClosedAt != 0 && time.UnixMicro(s.ClosedAt).Unix() <= during.From ||
			time.UnixMicro(s.CreatedAt).Unix() >= during.To
	})
	for i := range subs {
		subs[i].Terminated = false // it has ended since
	}
	account, err := addons.Of(ctx, tx, env, subs)
	for _, sub := range account.Suspended(map[string]bool{line.Subscription: true}) {
		if !account.Offering(sub.ID).Access() {
			credit := line
			credit.Subscription, credit.Line = sub.ID, line.Subscription
			credits = append(credits, credit)
		}
	}
	return credits, err
}

const creditedBefore = "this time has already been credited"

// takeLostTime marks a line as credited, and returns the time that the rule credits.
func (r *CompensationRule) takeLostTime(ctx context.Context, tx store.Tx, c Claim) (uptime.Spans, error) {
	id, subscription := c.Outage, c.Subscription
	l, err := db.Row[struct {
		Lost, Declared           uptime.Spans
		State                    string
		Credited                 bool
		MeasuredAt, PlannedUntil *time.Time
	}](ctx, tx, "read a line's lost time", `SELECT l.lost, l.declared, l.state, l.credited, o.measured_at, o.planned_until
		FROM outage_lines AS l JOIN outages AS o ON o.id = l.outage WHERE l.outage = $1 AND l.subscription = $2`, id, subscription)
	measured := l.Lost
	if c.Declared {
		l.Lost = l.Declared
	}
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
	case c.Declared && len(l.Declared) == 0: // an earlier release has measured it
		return nil, refuse("measure the outage again to credit its declared time")
	case exempt && len(l.Lost) == 0:
		return nil, refuse("planned work is exempt")
	case l.Lost.Seconds() < max(60*r.MinimumMinutes, 1):
		return nil, refuse("the line was down for less than the minimum")
	case !c.Declared && l.State == Down && mayStillReport(measured, *l.MeasuredAt):
		return nil, refuse("the line may still report traffic: compensate again two hours after the end")
	}
	_, err = db.Exec(ctx, tx, "mark a line as credited",
		`UPDATE outage_lines SET credited = true, undecided = false WHERE outage = $1 AND subscription = $2`, id, subscription)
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
