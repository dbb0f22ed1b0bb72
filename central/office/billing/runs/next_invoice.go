package runs

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/change"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

// Upcoming composes an account's coming invoices with the code of a billing run. It writes nothing.
type Upcoming struct {
	service        *Service
	account, payer *account
	cycle          cycle
	batch          batch     // what is unbilled up to first
	first          time.Time // the end of the first cycle that is to be invoiced
}

// Upcoming reads an account's unbilled charges. Of a consolidated invoice, it gives that account's part.
func (s *Service) Upcoming(ctx context.Context, tx store.Tx, id string) (u *Upcoming, err error) {
	if err := checkProjections(ctx, tx); err != nil {
		return nil, err
	}
	u = &Upcoming{service: s}
	if u.account, err = loadAccount(ctx, tx, id); err != nil {
		return nil, err
	}
	u.payer = u.account
	if u.account.billedBy != "" {
		if u.payer, err = loadAccount(ctx, tx, u.account.billedBy); err != nil {
			return nil, err
		}
	}
	if u.cycle, err = s.cycleOf(&u.payer.profile); err != nil {
		return nil, err
	}
	start, end := u.cycle.period(s.now())
	if start.After(u.account.BilledUntil) && start.After(u.account.opened()) { // its run is still to come
		if err := u.load(ctx, tx, start); err != nil || len(u.batch.charges[id])+len(u.batch.adjustments[id]) > 0 {
			return u, err
		}
	}
	return u, u.load(ctx, tx, end)
}

func (u *Upcoming) load(ctx context.Context, tx store.Tx, until time.Time) error {
	u.first, u.batch = until, batch{}
	return u.service.load(ctx, tx, &u.batch, []projection.CutOff{{Account: u.account.ID, Until: until}})
}

// Invoiced forgets the unbilled charges, because they are about to get an invoice of their own.
func (u *Upcoming) Invoiced() { u.batch.charges, u.batch.adjustments = nil, nil }

// Invoice returns the first invoice from an instant on, or nil if some charges that are still to come bring none.
// final is when the account's last service ends, or zero.
func (u *Upcoming) Invoice(
	ctx context.Context, tx store.Tx, coming []change.Line, from, final time.Time,
) (*invoices.Invoice, error) {
	b, id := u.batch, u.account.ID
	plans, err := u.service.loadOfferings(ctx, tx, db.Column(coming, func(l change.Line) string { return l.Plan.ID }))
	if err != nil {
		return nil, err
	}
	maps.Copy(plans, b.offerings)
	b.offerings, b.charges, b.adjustments = plans, cloneOf(b.charges, id), cloneOf(b.adjustments, id)
	ctx = u.service.inLanguage(ctx, web.LocaleOf(ctx).Language)
	for end := u.first; ; _, end = u.cycle.period(end) {
		last := !final.IsZero() && !final.After(end) && u.account.billedBy == ""
		if last {
			end = final
		}
		due := slices.IndexFunc(coming, func(l change.Line) bool { return l.Due.After(end) })
		if due < 0 {
			due = len(coming)
		}
		if err := b.expect(ctx, id, coming[:due]); err != nil {
			return nil, err
		}
		coming = coming[due:]
		if !end.Before(from) {
			if v, err := u.compose(ctx, &b, end); v != nil || err != nil {
				return v, err
			}
		}
		if last || len(coming) == 0 {
			return nil, nil
		}
		b.charges[id], b.adjustments[id] = nil, nil
	}
}

func cloneOf[T any](byAccount map[string][]T, id string) map[string][]T {
	return map[string][]T{id: slices.Clone(byAccount[id])}
}

// compose returns nil if the total is zero.
func (u *Upcoming) compose(ctx context.Context, b *batch, end time.Time) (v *invoices.Invoice, err error) {
	v = u.service.document(u.payer, b.settings, b.sellers)
	v.Date = later(v.Date, invoices.Day(end.In(u.cycle.zone)))
	maker := lineMaker{batch: b, payer: u.payer, zone: u.cycle.zone}
	if v.Lines, err = maker.lines(ctx, u.account); err != nil {
		return nil, err
	}
	if err := v.Round(b.carries); err != nil || v.Total == 0 {
		return nil, err
	}
	return v, nil
}

// expect adds previewed lines to an account's unbilled charges. It leaves out those that get a document of their own.
func (b *batch) expect(ctx context.Context, id string, lines []change.Line) error {
	for _, l := range lines {
		if l.Amount < 0 && l.Kind != change.Refund { // a credit note
			continue
		}
		if l.Kind == change.ExitFee {
			fee := postpaid.Unbilled{Account: id, Amount: l.Amount, CreatedAt: l.Due}
			fee.Description, fee.TaxCode = web.T(ctx, "Fee for leaving early"), b.offerings[l.Plan.ID].taxCode
			b.adjustments[id] = append(b.adjustments[id], fee)
		}
		reduced := func(c projection.Unbilled) bool {
			covers := !c.PeriodStart.After(l.From) && c.PeriodEnd.After(l.From)
			return c.Kind == projection.Fee && c.Subscription == l.Subscription && c.Offering == l.Plan.ID && covers
		}
		if !l.AtPlanPrices() || l.Kind == change.Refund && !slices.ContainsFunc(b.charges[id], reduced) {
			continue
		}
		l.Supplied = l.Due
		rows, err := ChargesOf(l)
		if err != nil {
			return err
		}
		for _, c := range rows {
			c.Account, c.Subscription = id, l.Subscription
			if l.Kind == change.Refund {
				c.Kind = projection.FeeRefund
			}
			b.charges[id] = append(b.charges[id], c)
		}
	}
	return nil
}
