package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// on makes a preview that of a later instant. It drops what depends on the balance, which is unknown until then.
func (p Preview) on(at int64, feesUntil money.Amount) Preview {
	return Preview{Plan: p.Plan, Currency: p.Currency, At: unix(at), FeesUntil: unlessZero(feesUntil),
		Lines: p.Lines, Total: p.Total, Carried: p.Carried, Deposit: p.Deposit,
		NextFee: p.NextFee, NextFeeAt: p.NextFeeAt, Promotions: p.Promotions, Promotion: p.Promotion}
}

// later returns an instant in Unix seconds if it is in the future, and otherwise 0.
func (s *service) later(at time.Time) int64 {
	if at.Unix() > s.Now().Unix() {
		return at.Unix()
	}
	return 0
}

// positionAt returns a subscription's contract now or at a later instant, if it stays on its plan.
func (s *service) positionAt(ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time) (contract.Position, error) {
	running := *sub
	running.Terminated = false
	line, err := timeline.LoadOne(ctx, tx, s.Env, &running)
	if err != nil {
		return contract.Position{}, err
	}
	return line.Staying().At(at.Unix())
}

// Position returns a subscription's contract as it is now, by the centre's records.
func Position(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription) (contract.Position, error) {
	return (&service{Env: env}).positionAt(ctx, tx, sub, env.Now())
}

// PeriodEnd returns the end of the billing period that runs at an instant, or the zero time if none does. whole says
// that the plan has a fee without proration, which a plan change does not refund.
func PeriodEnd(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, at time.Time) (end time.Time, whole bool, err error) {
	x, err := (&service{Env: env}).positionAt(ctx, tx, sub, at)
	if err != nil || x.Unpaid || x.State.Over(x.Plan) <= x.Now {
		return end, false, err
	}
	return unix(x.State.Over(x.Plan)), slices.ContainsFunc(x.Plan.Recurring, func(r tariff.Recurring) bool {
		return r.Proration != tariff.ActualDays && r.Proration != tariff.Fixed30
	}), nil
}

// checkAhead bounds the work of a forecast.
func (s *service) checkAhead(at time.Time) error {
	if at.After(s.Now().AddDate(2, 0, 0)) {
		return fault.Bad("at", at.Format(time.RFC3339), "the day is too far ahead", "choose an earlier day")
	}
	return nil
}

// EstimateOrder previews an order in the caller's transaction, by the centre's records. A zero time means at
// once. Of the add-ons that end with the order, it gives only the ids.
func EstimateOrder(
	ctx context.Context, tx store.Tx, env *feature.Env, req feed.QuoteRequest, at time.Time,
) (out OrderPreview, err error) {
	return (&service{Env: env}).estimateOrder(ctx, tx, req, at)
}

func (s *service) estimateOrder(
	ctx context.Context, tx store.Tx, req feed.QuoteRequest, at time.Time,
) (out OrderPreview, err error) {
	asked := orderPreviewRequest{Subscription: req.Subscription, Action: string(req.Action), Offering: req.Offering, At: at}
	if req.Promotion, err = s.promotionOfChange(ctx, tx, &asked); err != nil {
		return out, err
	}
	facts, err := s.orderFacts(ctx, tx, req, s.later(at))
	if err != nil {
		return out, err
	}
	out.Preview = facts.preview(facts.estimate)
	if out.ChargedAgain, err = s.chargedAgain(ctx, tx, asked, nil); err != nil {
		return out, err
	}
	ending, err := s.endingAddOns(ctx, tx, req.Subscription, req.Action, req.Offering)
	for i := range ending {
		out.AddOns = append(out.AddOns, addons.EndingAddOn{Subscription: ending[i].ID})
	}
	return out, err
}
