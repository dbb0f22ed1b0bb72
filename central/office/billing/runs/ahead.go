package runs

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/platform/projection"
)

// Invoice numbers have no gaps, so batches are issued one at a time. The workers plan theirs while they wait.

// planned is a batch that was planned before its transaction.
type planned struct {
	*batch
	ids   []string
	today time.Time
}

func (w *worker) planFor(ctx context.Context, tx store.Tx, run *runRow, ids []string) (*batch, error) {
	accounts, err := loadAccounts(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	return w.plan(ctx, tx, order{until: run.Until, cycles: run.Cycles, hold: true, run: run.ID}, accounts)
}

// planAhead plans the next batch in a snapshot. After an error the batch's transaction plans again, and reports it.
func (w *worker) planAhead(ctx context.Context) {
	if w.env.Sandbox != nil { // it runs one part at a time
		return
	}
	ahead := &planned{today: w.invoices.Today()}
	err := w.env.DB.View(ctx, "billing.plan", func(ctx context.Context, tx store.Tx) error {
		run, _, ids, err := w.next(ctx, tx)
		if ahead.ids = ids; err == nil {
			ahead.batch, err = w.planFor(ctx, tx, &run, ids)
		}
		return err
	})
	if w.ahead = nil; err == nil {
		w.ahead = ahead
	}
}

// currentPlan returns the plan that was made ahead if it still holds, or else a new one.
func (w *worker) currentPlan(ctx context.Context, tx store.Tx, run *runRow, ids []string) (*batch, error) {
	ahead := w.ahead
	w.ahead = nil // issuing changes it
	if ahead != nil && slices.Equal(ahead.ids, ids) && ahead.today.Equal(w.invoices.Today()) {
		if holds, err := ahead.holds(ctx, tx); err != nil || holds {
			return ahead.batch, err
		}
	}
	return w.planFor(ctx, tx, run, ids)
}

// holds reports whether the accounts still have the same things to bill. A setting or a billing profile that has changed
// in this moment counts as changed just after the batch. Refunds depend on earlier documents, so they are planned again.
func (b *batch) holds(ctx context.Context, tx store.Tx) (bool, error) {
	if len(b.refunds)+len(b.noted) > 0 {
		return false, nil
	}
	if err := checkProjections(ctx, tx); err != nil || len(b.cuts) == 0 {
		return err == nil, err
	}
	charges, err := projection.UnbilledCharges(ctx, tx, b.cuts)
	if err != nil || !reflect.DeepEqual(charges, b.charges) {
		return false, err
	}
	adjustments, err := postpaid.ListUnbilled(ctx, tx, b.cuts)
	if err != nil || !reflect.DeepEqual(adjustments, b.adjustments) {
		return false, err
	}
	ids := db.Column(b.cuts, func(c projection.CutOff) string { return c.Account })
	carries, err := invoices.Carries(ctx, tx, ids)
	if err != nil || !maps.Equal(carries, b.carries) {
		return false, err
	}
	return b.sameProgress(ctx, tx, ids)
}

// sameProgress reports whether no other run has billed or held one of the accounts.
func (b *batch) sameProgress(ctx context.Context, tx store.Tx, ids []string) (bool, error) {
	now, err := db.Rows[account](ctx, tx, "read how far accounts are billed",
		`SELECT account AS id, billed_until, held FROM billing_accounts WHERE account = ANY($1::TEXT[])`, ids)
	before := map[string]*account{}
	for _, x := range b.bills {
		for _, a := range x.members() {
			before[a.ID] = a
		}
	}
	return !slices.ContainsFunc(now, func(a account) bool {
		return a.Held != before[a.ID].Held || !a.BilledUntil.Equal(before[a.ID].BilledUntil)
	}), err
}
