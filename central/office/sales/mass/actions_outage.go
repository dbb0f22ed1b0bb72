package mass

import (
	"context"
	"reflect"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/pure/money"
)

// Compensate credits the lines of an outage, which is also its selection.
const Compensate = "compensate"

func outageAction() *Action {
	return &Action{Name: Compensate, Permission: access.BalancesAdjust, unit: corerows.BySubscription, required: "outage",
		optional: "declared_time", estimate: (*worker).estimateCompensation, apply: (*worker).compensate}
}

// selectOutage fixes the rule, and selects the lines that are not credited yet.
func selectOutage(ctx context.Context, tx store.Tx, user access.Principal, c *change, in *MassSelection) error {
	if !reflect.ValueOf(*in).IsZero() {
		return fault.Bad("list", in.List, "the outage is the selection", "omit the field")
	}
	rule, err := impact.LoadRule(ctx, tx)
	if err != nil {
		return err
	}
	c.Terms.Rule = &rule
	ids, err := impact.Uncredited(ctx, tx, user, c.Terms.Outage, c.Terms.DeclaredTime, MaxRows)
	if err != nil {
		return err
	}
	return insertIDs(ctx, tx, c.ID, corerows.BySubscription, ids)
}

// noteUndecided is the first step of a compensation's preview. It is repeated until no line is left to mark.
func (w *worker) noteUndecided(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
	n, err := impact.NoteUndecided(ctx, tx, w.Regions, w.Terms.Outage, w.Terms.DeclaredTime, WriteBatch)
	if n == 0 {
		p.Checkpoint = "lines noted"
	}
	return err
}

// grant stores a row's credits. A fee that is not invoiced can have no credit note, so a prepaid account is to be invoiced
// at once. For a postpaid one that would bring its due date forward.
func (w *worker) grant(ctx context.Context, tx store.Tx, r *row) (grants []*impact.Grant, invoiceNow bool, _ error) {
	line := losttime.Credit{Outage: w.Terms.Outage, Account: r.Account, Subscription: r.Subscription,
		Currency: money.Currency(r.Currency)}
	grants, err := w.Terms.Rule.Grant(ctx, tx, w.Env, w.Billing, impact.Claim{Credit: line, Declared: w.Terms.DeclaredTime})
	if err != nil {
		return nil, false, err
	}
	r.Amount = 0
	waits := false
	for _, g := range grants {
		if err := w.giveCredit(ctx, tx, r, g); err != nil {
			return nil, false, err
		}
		if r.Amount -= g.Pending; g.SetOff > 0 {
			r.Note = "an SLA credit for the same hours is deducted"
		}
		waits = waits || !g.Invoiced && g.Pending > 0
	}
	if !waits {
		return grants, false, nil
	}
	onCredit, err := w.Core.Payments.PostpaidTx(ctx, tx, []string{r.Account})
	if onCredit[r.Account] {
		r.Note = "the credit note comes with the fee's invoice"
	}
	return grants, !onCredit[r.Account], err
}

func (w *worker) giveCredit(ctx context.Context, tx store.Tx, r *row, g *impact.Grant) error {
	gift := w.gift(r, giveaway.Outage, g.Pending)
	gift.Subscription, gift.Source = g.Subscription, giveaway.OutageOf(w.Terms.Outage, g.Subscription)
	late, err := impact.DeclaredLateBy(ctx, tx, w.Terms.Outage, access.AuthorsOf(ctx).Author)
	if err != nil {
		return err
	}
	if late {
		gift.Meets = giveaway.LateOutage
	}
	return giveaway.Give(ctx, tx, w.Env, gift)
}

func (w *worker) estimateCompensation(ctx context.Context, tx store.Tx, r *row) error {
	_, _, err := w.grant(ctx, tx, r)
	return err
}

func (w *worker) compensate(ctx context.Context, tx store.Tx, r *row) error {
	if w.State == Previewing { // a trial note would hold up the numbers of real ones
		return nil
	}
	approved := -r.Amount
	grants, invoiceNow, err := w.grant(ctx, tx, r)
	if err != nil {
		return err
	}
	if -r.Amount > approved {
		return refuse("the credit has grown since the preview, so compensate the outage again")
	}
	for i, g := range grants { // the invoice comes last, because it issues the notes of all that wait for it
		if err := w.Billing.CreditLostTime(ctx, tx, &g.Credit, invoiceNow && i == len(grants)-1); err != nil {
			return err
		}
	}
	return nil
}
