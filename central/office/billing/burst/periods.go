package burst

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// line is a subscription with what divides its time into periods.
type line struct {
	accounts.Subscription
	env         *feature.Env
	changes     []orders.Order // of the plan, and the termination; oldest first
	closedUntil time.Time      // the end of the last closed period, or the subscription's first five minutes
}

func loadLine(ctx context.Context, tx store.Tx, env *feature.Env, id string) (l *line, err error) {
	l = &line{env: env}
	if l.Subscription, err = env.Core.Accounts.Subscription(ctx, tx, "id", id); err != nil {
		return nil, err
	}
	if l.changes, err = env.DB.Orders(tx).ChangesOf(ctx, []string{id}); err != nil {
		return nil, fmt.Errorf("read the orders of subscription %s: %w", id, err)
	}
	l.closedUntil, err = db.Value[time.Time](ctx, tx, "find the last burstable period",
		`SELECT coalesce(max(ends_at), $2::TIMESTAMPTZ) FROM burst_periods WHERE subscription = $1`, id, time.UnixMicro(l.CreatedAt).Truncate(slot))
	return l, err
}

// period is the part of a calendar month in which a line had one offering. It has the samples that begin in it.
type period struct {
	subscription    string
	offering        *tariff.Offering
	zone            *time.Location
	from, until     time.Time
	days, monthDays int64
	changedTo       string // the offering whose order ends it
}

// around returns the period of an instant on an offering, or nil if the line had ended by then.
func (l *line) around(at time.Time, o *tariff.Offering) (*period, error) {
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		return nil, fmt.Errorf("read the time zone of offering %s: %w", o.ID, err)
	}
	year, month, _ := at.In(zone).Date()
	p := &period{subscription: l.ID, offering: o, zone: zone, from: midnight(year, month, 1, zone), until: midnight(year, month+1, 1, zone)}
	p.monthDays = contract.Days(p.from, p.until, tariff.Calendar)
	begins := func(t time.Time) {
		if t.After(p.from) && !t.After(at) {
			p.from = t.In(zone)
		}
	}
	begins(l.closedUntil)
	for i := range l.changes {
		c := &l.changes[i]
		switch done := time.UnixMicro(c.DoneAt).Truncate(time.Second).In(zone); {
		case !done.After(at) && c.Action == feed.ActionTerminate:
			return nil, nil
		case !done.After(at):
			begins(done)
		case done.Before(p.until):
			if p.until = done; c.Action == feed.ActionChange {
				p.changedTo = c.Offering
			}
		}
	}
	charged := p.until
	if p.changedTo != "" { // the day of a change belongs to the new offering
		charged = midnight(year, month, p.until.Day(), zone)
	}
	p.days = max(contract.Days(p.from, charged, tariff.Calendar), 0)
	return p, nil
}

// midnight is the start of a day, also where the clocks skip that hour.
func midnight(year int, month time.Month, day int, zone *time.Location) time.Time {
	t := time.Date(year, month, day, 0, 0, 0, 0, zone)
	if t.Day() != day {
		return t.Add(time.Hour)
	}
	return t
}

// next returns the first period with a sample from an instant on, or nil. Its terms are those of that sample.
func (l *line) next(ctx context.Context, tx store.Tx, from time.Time) (*period, error) {
	first, err := projection.Samples(ctx, tx, l.ID, from, from.AddDate(1000, 0, 0), 1)
	if err != nil || len(first) == 0 {
		return nil, err
	}
	x := first[0]
	found, err := l.env.DB.Catalog(tx).Versions(ctx, x.Offering, x.Version-1, 1)
	if err != nil {
		return nil, fmt.Errorf("read offering %s: %w", x.Offering, err)
	}
	if len(found) == 0 || found[0].Offering.Burst() == nil {
		return nil, fmt.Errorf("offering %s has no burstable version %d", x.Offering, x.Version)
	}
	return l.around(x.At, &found[0].Offering)
}

// samples reads a period's samples before an instant.
func (p *period) samples(ctx context.Context, tx store.Tx, until time.Time) ([]projection.Sample, error) {
	return projection.Samples(ctx, tx, p.subscription, p.from, until, maxSamples)
}

// maxSamples is more than any month has.
const maxSamples = 32 * 24 * int(time.Hour/slot)

// closeLine closes a line's periods that have ended by an instant, deletes its expired samples, and notes when it next
// needs attention. A period and its charge are stored together, so a restored centre has both or neither.
// It reports whether expired samples are left for another transaction.
func (s service) closeLine(ctx context.Context, tx store.Tx, id string, until time.Time) (more bool, _ error) {
	if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
		return false, err
	}
	l, err := loadLine(ctx, tx, s.Env, id)
	if err != nil {
		return false, err
	}
	p, err := l.next(ctx, tx, l.closedUntil)
	for ; err == nil && p != nil && !p.until.After(until); p, err = l.next(ctx, tx, l.closedUntil) {
		if err := s.closePeriod(ctx, tx, l, p); err != nil {
			return false, err
		}
		l.closedUntil = p.until
	}
	if err != nil {
		return false, err
	}
	expired := s.Now().Add(-projection.SampleRetention)
	if p != nil && p.from.Before(expired) {
		expired = p.from
	}
	const expireAtOnce = 4000
	old, err := projection.Samples(ctx, tx, id, time.Unix(0, 0), expired, expireAtOnce+1)
	if err != nil {
		return false, err
	}
	if len(old) > expireAtOnce {
		_, err := projection.ForgetSamples(ctx, tx, id, old[expireAtOnce].At)
		return true, err
	}
	return false, finishLine(ctx, tx, id, p, expired)
}

// finishLine deletes the last expired samples, and notes when the line is due again. p is its open period, or nil.
func finishLine(ctx context.Context, tx store.Tx, id string, p *period, expired time.Time) error {
	oldest, err := projection.ForgetSamples(ctx, tx, id, expired)
	switch {
	case err != nil:
		return err
	case p != nil:
		return setNext(ctx, tx, id, p.until, false)
	case oldest != nil: // a month at a time
		return setNext(ctx, tx, id, oldest.Add(projection.SampleRetention).AddDate(0, 1, 0), true)
	}
	_, err = db.Exec(ctx, tx, "forget a burstable line", `DELETE FROM burst_lines WHERE subscription = $1`, id)
	return err
}

func setNext(ctx context.Context, tx store.Tx, id string, at time.Time, idle bool) error {
	_, err := db.Exec(ctx, tx, "note a burstable line's next period", `UPDATE burst_lines SET next_at = $2, idle = $3 WHERE subscription = $1`, id, at, idle)
	return err
}

func (s service) closePeriod(ctx context.Context, tx store.Tx, l *line, p *period) error {
	samples, err := p.samples(ctx, tx, p.until)
	if err != nil {
		return err
	}
	result, amount, err := p.measure(samples, p.until)
	if err != nil {
		return err
	}
	result.Closed = true
	charge := postpaid.UsageCharge{Account: l.Account, Subscription: l.ID, Offering: p.offering.ID, Amount: amount, Currency: p.offering.Currency,
		TaxCode: p.offering.Burst().Tax, FirstDay: invoices.Day(p.from), Due: p.until}
	charge.LastDay = charge.FirstDay.AddDate(0, 0, int(max(p.days, 1))-1)
	if amount > 0 {
		language, err := s.billing.Language(ctx, tx, l.Account)
		if err != nil {
			return err
		}
		charge.ID, charge.Description = payments.AdjustmentID(fmt.Sprint("burst/", l.ID, "/", p.from.Unix())),
			describe(ctx, language, &result, p.offering.Burst())
		if err := postpaid.BookUsage(ctx, tx, s.Env, &charge); err != nil {
			return err
		}
	}
	body, err := json.Marshal(result)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "close a burstable period",
		`INSERT INTO burst_periods (subscription, starts_at, ends_at, account, last_day, closed_at, charge, body)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`, l.ID, p.from, p.until, l.Account, charge.LastDay, s.Now().Truncate(time.Microsecond), charge.ID, string(body))
	return err
}
