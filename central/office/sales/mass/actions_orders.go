package mass

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care"
	door "meridian/central/office/kit/change"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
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
	terms, err := changes.Terms(ctx, tx, r.Customer, r.Subscription, cmp.Or(r.EffectiveAt, w.Now()))
	if err != nil || len(terms) == 0 {
		return err
	}
	return w.warn(r, "a minimum term is running")
}

func (w *worker) endRequest(r *row) door.Request {
	return door.Request{
		Order: feed.Order{Subscription: r.Subscription, Action: feed.ActionTerminate}, Cause: w.Terms.CausedBy,
		Sale: &door.Sale{Date: w.Terms.When, By: w.user, Reason: w.Terms.Cause, Note: w.Terms.Reason},
	}
}

// quote gives a row the charges less the refunds of an order at the row's time.
func (w *worker) quote(ctx context.Context, tx store.Tx, r *row, action feed.Action) (care.OrderPreview, error) {
	asked := feed.QuoteRequest{Subscription: r.Subscription, Action: action, Offering: r.Target}
	cost, err := care.EstimateOrder(ctx, tx, w.Env, asked, r.EffectiveAt)
	if err == nil {
		r.Amount, err = amountOf(&cost)
	}
	return cost, err
}

// amountOf is an order's total with the credited days that are charged again.
func amountOf(cost *care.OrderPreview) (money.Amount, error) {
	again, _ := money.Parse(cost.ChargedAgain) // absent if there are none
	total, err := money.Parse(cost.Total)
	return total + again, err
}

// Notes on a plan change, which do not skip its row.
const (
	SpeedFalls   = "the new plan is slower"
	DiscountEnds = "a personal discount ends"
)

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
	}
	made, err := w.movePlan(ctx, tx, r)
	if err != nil {
		return err
	}
	if made.Uncovered { // the customer may still pay, so the row is not skipped
		r.Note = "the move needs a payment before its day, or else it is refused"
	}
	if err := w.checkTerm(ctx, tx, r); err != nil {
		return err
	}
	r.Monthly = made.Rise
	if r.Amount, err = amountOf(&made.Cost); err != nil {
		return err
	}
	if len(made.Effects.AddOns) == 0 { // the cost also lists those that move first
		made.Cost.AddOns = nil
	}
	if err := w.checkCost(r, &made.Cost); err != nil {
		return err
	}
	switch {
	case made.Effects.Slower():
		r.Note = cmp.Or(r.Note, SpeedFalls)
	case made.Effects.Discount:
		r.Note = cmp.Or(r.Note, DiscountEnds)
	}
	return nil
}

// checkCost warns of a plan change that would stop the service or its add-ons.
func (w *worker) checkCost(r *row, cost *care.OrderPreview) error {
	switch {
	case cost.Short || cost.NoUsageMoney:
		return w.warn(r, "the balance does not cover the new plan")
	case cost.LimitNeeded != "":
		return w.warn(r, "the credit limit does not cover the new plan")
	case len(cost.AddOns) > 0:
		return w.warn(r, moves.AddOnsEnd)
	}
	return nil
}

func (w *worker) movePlan(ctx context.Context, tx store.Tx, r *row) (moves.Result, error) {
	undone, _, err := undoneBy(ctx, tx, &w.Terms, r)
	if err != nil {
		return moves.Result{}, err
	}
	move := moves.Move{Subscription: r.Subscription, Target: r.Target, Reason: w.Terms.Reason, Undoes: undone}
	return w.impose(ctx, tx, r, moves.Request{Date: w.Terms.When, Move: move})
}

// impose places a row's move. In a preview, which is rolled back, the result also has the cost.
func (w *worker) impose(ctx context.Context, tx store.Tx, r *row, in moves.Request) (moves.Result, error) {
	if err := w.changeable(ctx, tx, r); err != nil {
		return moves.Result{}, err
	}
	in.Quote, in.Trial = w.State == Previewing, w.trial
	if in.Quote && !in.Trial {
		var err error
		if in.Trial, err = w.trialSuffices(ctx, tx, r); err != nil {
			return moves.Result{}, err
		}
	}
	made, err := w.Flows.Move(ctx, tx, in)
	r.EffectiveAt = made.ScheduledAt
	if !in.Quote {
		r.Command, r.SalesOrder = made.Command, made.Order
	} else if f := refusal(err); f != nil && offline(f) { // the row will wait for its region
		return made, nil
	}
	return made, err
}

// trialSuffices reports whether a preview can leave a move unwritten. It cannot if a later row might depend on it: one
// of the same customer, or one that wants the same promotion. Without the data key, it is the writing that fails.
func (w *worker) trialSuffices(ctx context.Context, tx store.Tx, r *row) (bool, error) {
	if w.batch == nil || !w.batch.Alone() || w.DataKey.Err() != nil {
		return false, nil //nolint:nilerr // the move reports it
	}
	target, err := w.Core.Catalog.Latest(ctx, tx, "offering", r.Target)
	return !target.HasOffers(), err
}

func (w *worker) changePlan(ctx context.Context, tx store.Tx, r *row) error {
	made, err := w.movePlan(ctx, tx, r)
	if err != nil {
		return err
	}
	if len(made.Effects.AddOns) > 0 {
		if err := w.warn(r, moves.AddOnsEnd); err != nil {
			return err
		}
	}
	return w.checkTerm(ctx, tx, r)
}

func (w *worker) estimateEnd(ctx context.Context, tx store.Tx, r *row) (err error) {
	if w.Terms.When != Now {
		if r.EffectiveAt, err = door.Check(ctx, tx, w.Door, w.endRequest(r)); err != nil {
			return err
		}
	}
	cost, err := w.quote(ctx, tx, r, feed.ActionTerminate)
	if err != nil {
		return err
	}
	if err := w.creditPastDays(ctx, tx, r, cost.Lines); err != nil {
		return err
	}
	if err := w.checkTerm(ctx, tx, r); err != nil {
		return err
	}
	if len(cost.AddOns) > 0 {
		r.Note = cmp.Or(r.Note, moves.AddOnsEnd)
	}
	if !w.Terms.CausedBy.Rules().ExitFee {
		return nil
	}
	fees, err := w.exitFees(ctx, tx, r)
	r.Amount += fees
	return err
}

// exitFees returns what the terms of a service and of its add-ons ask for an end at the row's time.
func (w *worker) exitFees(ctx context.Context, tx store.Tx, r *row) (sum money.Amount, _ error) {
	account, err := addons.Read(ctx, tx, w.Env, r.Account)
	if err != nil {
		return 0, err
	}
	ids := db.Column(account.Ending(nil, r.Subscription), func(sub accounts.Subscription) string { return sub.ID })
	for _, id := range append(ids, r.Subscription) {
		fee, err := termination.ExitFeeAt(ctx, tx, id, termination.EndAt(r.EffectiveAt, w.Now(), w.Terms.CausedBy).At)
		if err != nil {
			return 0, err
		}
		sum += fee.Amount
	}
	return sum, nil
}

// mayWaive refuses an end without exit fees, unless the user could waive those by hand.
func (w *worker) mayWaive(ctx context.Context, tx store.Tx, r *row) error {
	fees, err := w.exitFees(ctx, tx, r)
	if err != nil {
		return err
	}
	if fees == 0 {
		return nil
	}
	err = w.spend(ctx, tx, r, access.BalancesAdjust, fees)
	if refusal(err) != nil || !w.user.Can(access.BalancesAdjust) {
		return refuse("your role may not waive this exit fee, so ask a colleague")
	}
	if err != nil {
		return err
	}
	return giveaway.Give(ctx, tx, w.Env, w.gift(r, giveaway.WaivedFee, fees))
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
	if !w.trial {
		service := api.Ref{Field: "subscription", Kind: api.SubscriptionRef, ID: r.Subscription}
		if err := w.API.CheckScope(ctx, tx, w.user, service); err != nil {
			return err
		}
	}
	if err := w.unchanged(ctx, tx, r); err != nil {
		return err
	}
	return w.idle(ctx, tx, r, feed.ActionChange, feed.ActionTerminate)
}

func (w *worker) terminate(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.changeable(ctx, tx, r); err != nil {
		return err
	}
	made, err := w.Door.Submit(ctx, tx, w.endRequest(r))
	if err != nil {
		return err
	}
	if made.SalesOrder != "" && made.ScheduledAt.IsZero() {
		return refuse("the order process has steps that need a person")
	}
	r.Command, r.SalesOrder, r.EffectiveAt = made.Command.ID, made.SalesOrder, made.ScheduledAt
	if made.Termination != "" {
		if r.Command, err = w.openCommand(ctx, tx, r, feed.ActionTerminate); err != nil {
			return err
		}
	}
	if err := w.checkTerm(ctx, tx, r); err != nil {
		return err
	}
	if w.Terms.CausedBy.Rules().ExitFee {
		return nil
	}
	return w.mayWaive(ctx, tx, r)
}

func (w *worker) cancelOrder(ctx context.Context, tx store.Tx, r *row) error {
	return w.call(ctx, tx, "/v1/service-changes/{id}/cancel", r.SalesOrder, fields{}, nil)
}
