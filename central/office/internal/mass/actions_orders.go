package mass

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/office/care"
	"meridian/central/office/internal/bundles"
	"meridian/central/office/internal/tz"
	"meridian/central/office/sales"
	"meridian/central/office/termination"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/feed"
	"meridian/internal/money"
)

// Plan changes and terminations go through the flows of package sales.

// unchanged refuses a service that is no longer on the plan with which it was previewed and approved.
func (w *worker) unchanged(ctx context.Context, tx store.Tx, r *row) error {
	sub, err := w.Core.Accounts.Subscription(ctx, tx, "id", r.Subscription)
	if err == nil && sub.Offering != r.Offering {
		return refuse("the plan has changed since the preview")
	}
	return err
}

// warn refuses a row, unless the terms accept warnings.
func (w *worker) warn(r *row, warning string) error {
	if !w.Terms.Force {
		return refuse(warning)
	}
	r.Note = cmp.Or(r.Note, warning)
	return nil
}

func (w *worker) checkTerm(ctx context.Context, tx store.Tx, r *row) error {
	terms, err := sales.Terms(ctx, tx, r.Customer, r.Subscription, cmp.Or(r.EffectiveAt, w.Now()))
	if err != nil || len(terms) == 0 {
		return err
	}
	return w.warn(r, "a minimum term is running")
}

func (w *worker) request(r *row) sales.ChangeRequest {
	in := sales.ChangeRequest{Process: sales.PlanChange, Subscription: r.Subscription, Offering: r.Target, Date: w.Terms.When}
	if w.action.Name == "terminate" {
		in.Process, in.Reason, in.Note = sales.Termination, w.Terms.Cause, w.Terms.Reason
	}
	return in
}

// quote gives a row the charges less the refunds of an order at the row's time.
func (w *worker) quote(ctx context.Context, tx store.Tx, r *row, action feed.Action) (care.OrderPreview, error) {
	asked := feed.QuoteRequest{Subscription: r.Subscription, Action: action, Offering: r.Target}
	cost, err := care.EstimateOrder(ctx, tx, w.Env, asked, r.EffectiveAt)
	if err == nil {
		r.Amount, err = money.Parse(cost.Total)
	}
	return cost, err
}

func (w *worker) quoteOrder(ctx context.Context, tx store.Tx, r *row, action feed.Action) (cost care.OrderPreview, err error) {
	if w.Terms.When != Now {
		if r.EffectiveAt, err = w.Flows.Check(ctx, tx, w.request(r)); err != nil {
			return cost, err
		}
	}
	if err := w.checkTerm(ctx, tx, r); err != nil {
		return cost, err
	}
	return w.quote(ctx, tx, r, action)
}

const addOnsEnd = "add-ons end with it"

func (w *worker) estimatePlan(ctx context.Context, tx store.Tx, r *row) error {
	from, err := bundles.InForce(ctx, tx, w.Env, r.Offering)
	if err != nil {
		return err
	}
	to, err := bundles.InForce(ctx, tx, w.Env, r.Target)
	switch {
	case err != nil:
		return err
	case from.ID == to.ID:
		return refuse("the service already has this plan")
	case from.Currency != to.Currency:
		return refuse("the account has another currency")
	case from.Service != to.Service || len(from.Requires) > 0 && len(to.Requires) == 0:
		return refuse("it is another kind of service")
	}
	r.Monthly = (contract.Yearly(to) - contract.Yearly(from)) / 12
	switch cost, err := w.quoteOrder(ctx, tx, r, feed.ActionChange); {
	case err != nil:
		return err
	case cost.Short || cost.NoUsageMoney:
		return w.warn(r, "the balance does not cover the new plan")
	case cost.LimitNeeded != "":
		return w.warn(r, "the credit limit does not cover the new plan")
	case len(cost.AddOns) > 0:
		return w.warn(r, addOnsEnd)
	}
	return nil
}

func (w *worker) estimateEnd(ctx context.Context, tx store.Tx, r *row) error {
	cost, err := w.quoteOrder(ctx, tx, r, feed.ActionTerminate)
	if err != nil {
		return err
	}
	if len(cost.AddOns) > 0 {
		r.Note = cmp.Or(r.Note, addOnsEnd)
	}
	fee, err := termination.ExitFeeAt(ctx, tx, r.Subscription, cmp.Or(r.EffectiveAt, w.Now()))
	r.Amount += fee.Amount
	return err
}

// openCommand returns the id of a command that the service's region has not answered, or "".
func (w *worker) openCommand(ctx context.Context, tx store.Tx, r *row, actions ...feed.Action) (string, error) {
	open, err := w.DB.Orders(tx).OpenOf(ctx, []string{r.Subscription})
	for i := range slices.Backward(open) {
		if slices.Contains(actions, open[i].Action) && open[i].NotBefore == 0 {
			return open[i].ID, nil
		}
	}
	return "", err
}

// idle refuses a service whose region has yet to answer one of some commands.
func (w *worker) idle(ctx context.Context, tx store.Tx, r *row, actions ...feed.Action) error {
	if id, err := w.openCommand(ctx, tx, r, actions...); id == "" {
		return err
	}
	return refuse("the service already has a running order")
}

func (w *worker) changeable(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.unchanged(ctx, tx, r); err != nil {
		return err
	}
	return w.idle(ctx, tx, r, feed.ActionChange, feed.ActionTerminate)
}

func (w *worker) order(ctx context.Context, tx store.Tx, r *row) (err error) {
	if err := w.changeable(ctx, tx, r); err != nil {
		return err
	}
	var made sales.Change
	if err := w.call(ctx, tx, "/v1/service-changes", "", w.request(r), &made); err != nil {
		return err
	}
	if made.Order != "" && made.ScheduledAt.IsZero() {
		return refuse("the order process has steps that need a person")
	}
	if r.Command, r.SalesOrder, r.EffectiveAt = made.Command, made.Order, made.ScheduledAt; made.Termination != "" {
		if r.Command, err = w.openCommand(ctx, tx, r, feed.ActionTerminate); err != nil {
			return err
		}
	}
	if err := w.checkTerm(ctx, tx, r); err != nil || r.Monthly <= 0 || !w.Terms.Force {
		return err
	}
	rise := cmp.Or(r.EffectiveAt, w.Now()).In(tz.Of(w.Installation))
	_, err = termination.WaiveAfterRise(ctx, tx, r.Subscription, rise)
	return err
}

func (w *worker) cancelOrder(ctx context.Context, tx store.Tx, r *row) error {
	return w.call(ctx, tx, "/v1/service-changes/{id}/cancel", r.SalesOrder, fields{}, nil)
}
