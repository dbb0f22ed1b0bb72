package runs

import (
	"cmp"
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

// Invoice numbers have no gaps, so batches are issued one at a time. The workers prepare theirs side by side, so
// that a batch's turn only checks, numbers, settles and stores it.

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
		if ahead.ids = ids; err != nil {
			return err
		}
		if ahead.batch, err = w.planFor(ctx, tx, &run, ids); err != nil || run.Preview {
			return err
		}
		return w.invoices.Prepare(ctx, tx, ahead.documents())
	})
	if w.ahead = nil; err == nil {
		w.ahead = ahead
	}
}

// documents lists the invoices and drafts of a batch.
func (b *batch) documents() (docs []*invoices.Invoice) {
	for _, x := range b.bills {
		if x.outcome == issued || x.outcome == held {
			docs = append(docs, x.invoice)
		}
	}
	return docs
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

// holds reports whether the accounts still have the same things to bill. A setting, a billing profile or an address
// that has changed in this moment counts as changed just after the batch. Refunds depend on earlier documents, so they
// are planned again.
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
	return b.sameAccounts(ctx, tx, ids)
}

// sameAccounts reports whether no other run has billed or held one of the accounts, each has the same customer and
// payer, and no document names an erased customer.
func (b *batch) sameAccounts(ctx context.Context, tx store.Tx, ids []string) (bool, error) {
	before := map[string]*account{}
	var named []string
	for _, x := range b.bills {
		for _, a := range x.members() {
			if before[a.ID] = a; x.invoice != nil {
				named = append(named, a.Customer, cmp.Or(a.Payer, a.Customer))
			}
		}
	}
	now, err := db.Rows[account](ctx, tx, "read how far accounts are billed", `SELECT a.id, a.customer, a.payer,
			coalesce(b.billed_until, '1970-01-01T00:00:00Z'::TIMESTAMPTZ) AS billed_until, coalesce(b.held, '') AS held
		FROM published.accounts AS a LEFT JOIN billing_accounts AS b ON b.account = a.id WHERE a.id = ANY($1::TEXT[])`, ids)
	changed := func(a account) bool {
		was := before[a.ID]
		return a.Held != was.Held || !a.BilledUntil.Equal(was.BilledUntil) || a.Customer != was.Customer || a.Payer != was.Payer
	}
	if err != nil || slices.ContainsFunc(now, changed) {
		return false, err
	}
	erased, err := db.Value[int64](ctx, tx, "count erased buyers", `SELECT count(*) FROM customer_profiles
		WHERE customer = ANY($1::TEXT[]) AND details::JSONB ->> 'erased_at' IS NOT NULL`, slices.Compact(named))
	return erased == 0, err
}
