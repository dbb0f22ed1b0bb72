package retire

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/tariff"
)

const (
	watchedDays = 90 // after its move, in which a service that ends or changes again counts for the result
	unusedDays  = 90 // after which a forecast without a wave is deleted
)

// followNext is a step of the daily job, which goes through all forecasts.
func (s *service) followNext(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	var number int64
	var after string
	if err := db.ParseCursor(p.Checkpoint, &number, &after); err != nil {
		return err
	}
	found, err := db.Rows[PlanForecast](ctx, tx, "find the next forecast",
		selectForecasts+`WHERE number >= $1 ORDER BY number LIMIT 1`, number)
	if p.Finished = len(found) == 0; p.Finished {
		return err
	}
	f, done := &found[0], true
	switch {
	case f.ForecastAt.Before(s.Now().AddDate(-2, 0, 0)), len(f.Waves) == 0 &&
		f.ForecastAt.Before(s.Now().AddDate(0, 0, -unusedDays)):
		if done, err = deleteRows(ctx, tx, `true`, f.ID); err == nil && done {
			_, err = db.Exec(ctx, tx, "delete an old forecast", `DELETE FROM plan_forecasts WHERE id = $1`, f.ID)
		}
	case len(f.Waves) > 0:
		after, err = s.compareNext(ctx, tx, f, after)
		if done = after == ""; err == nil && done {
			err = s.withdrawEmpty(ctx, tx, f)
		}
	}
	if p.Checkpoint = db.Cursor(f.Number, after); done {
		p.Checkpoint = db.Cursor(f.Number+1, "")
	}
	return err
}

// compareNext records what became of some services that were told. It returns the last, or "" at the end.
func (s *service) compareNext(ctx context.Context, tx store.Tx, f *PlanForecast, after string) (string, error) {
	rows, err := readRows(ctx, tx, `subscription > $2 AND told AND state <> 'left' AND (invoice_to >= $3 OR invoiced IS NULL)
		ORDER BY subscription LIMIT 200`, f.ID, after, s.dayIn(-watchedDays))
	if len(rows) == 0 {
		return "", err
	}
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, db.Column(rows, func(r row) string { return r.Subscription }))
	if err != nil {
		return "", err
	}
	for i := range subs {
		r := &rows[slices.IndexFunc(rows, func(r row) bool { return r.Subscription == subs[i].ID })]
		if err := s.compareRow(ctx, tx, f, r, &subs[i]); err != nil {
			return "", err
		}
	}
	return rows[len(rows)-1].Subscription, nil
}

func (s *service) compareRow(
	ctx context.Context, tx store.Tx, f *PlanForecast, r *row, sub *accounts.Subscription,
) (err error) {
	outcome, invoiced := "", r.Invoiced
	// A sandbox looks only at the end of an advance, which may be long.
	switch watched := s.Sandbox != nil || s.Now().Before(r.Move.At.AddDate(0, 0, watchedDays)); {
	case watched && sub.Terminated:
		outcome = Left
	case watched && sub.Offering != r.Offering && (sub.Offering != r.Target || r.State == NotMoved):
		outcome = OtherPlan
	case r.State == Moved && invoiced == nil && r.InvoiceTo < s.dayIn(0):
		invoiced, err = invoices.OfService(ctx, tx, r.Account, r.Subscription, r.InvoiceFrom, r.InvoiceTo)
	}
	if err != nil || invoiced == r.Invoiced && cmp.Or(outcome, r.State) == r.State {
		return err
	}
	_, err = db.Exec(ctx, tx, "record a result", `UPDATE plan_forecast_rows SET outcome = $3, invoiced = $4
		WHERE forecast = $1 AND subscription = $2`, f.ID, r.Subscription, outcome, (*int64)(invoiced))
	return err
}

// withdrawEmpty ends the sale of the old plans that have no subscriber, once a wave has moved someone. It leaves a plan
// alone that has had a version since the forecast, so that staff can put one back on sale.
func (s *service) withdrawEmpty(ctx context.Context, tx store.Tx, f *PlanForecast) error {
	moved, err := db.Value[bool](ctx, tx, "find a moved service",
		`SELECT EXISTS (SELECT 1 FROM mass_rows WHERE mass_change = ANY($1::TEXT[]) AND state = 'done')`, f.Waves)
	if !moved {
		return err
	}
	empty, err := corerows.WithoutSubscribers(ctx, tx, f.Terms.Plans)
	if err != nil {
		return err
	}
	newest, err := s.DB.Catalog(tx).Latest(ctx, empty)
	now := s.Now().Unix()
	for i := range newest {
		o := newest[i].Offering
		ended := o.Ended(now) || o.Eligibility.Until != 0 && o.Eligibility.Until <= now
		if ended || newest[i].PublishedAt > f.ForecastAt.UnixMicro() {
			continue
		}
		o.ValidFrom, o.ValidUntil, o.Eligibility.From, o.Eligibility.Until = now, 0, 0, now
		if _, err := s.Core.Catalog.PublishTx(ctx, tx, []tariff.Offering{o}); err != nil {
			return fmt.Errorf("withdraw plan %s: %w", o.ID, err)
		}
	}
	return err
}
