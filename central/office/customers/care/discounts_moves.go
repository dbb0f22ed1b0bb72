package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// Replace removes some discounts of a service and adds others. Unlike Set, it leaves the rest, and asks no region.
func (c ComingDiscounts) Replace(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, reason string, old, steps []contract.Discount,
) error {
	if slices.Equal(old, steps) {
		return nil
	}
	list, err := readDiscounts(ctx, tx, sub.Home, sub.ID)
	if err != nil {
		return err
	}
	names := access.AuthorsOf(ctx)
	replaced := func(d storedDiscount) bool { return slices.Contains(old, d.Discount) }
	if i := slices.IndexFunc(list, replaced); i >= 0 { // a move that shifts keeps the author of its discounts
		names.Author, names.Approver = list[i].By, list[i].ApprovedBy
	}
	list = slices.DeleteFunc(list, replaced)
	for _, d := range steps {
		list = append(list, storedDiscount{Discount: d, Reason: reason, By: names.Author, ApprovedBy: names.Approver})
	}
	return c.s.saveDiscounts(ctx, tx, sub, list)
}

// Estimate is EstimateOrder as if the service also had some discounts.
func (c ComingDiscounts) Estimate(
	ctx context.Context, tx store.Tx, req feed.QuoteRequest, at time.Time, steps []contract.Discount,
) (OrderPreview, error) {
	return (&service{Env: c.s.Env, assumed: steps}).estimateOrder(ctx, tx, req, at)
}

// EndSetUp makes an offering's set-up charges due again for plan changes after an instant, in Unix seconds.
func (c ComingDiscounts) EndSetUp(ctx context.Context, tx store.Tx, sub *accounts.Subscription, offering string, at int64) error {
	list, err := readDiscounts(ctx, tx, sub.Home, sub.ID)
	if err != nil {
		return err
	}
	changed := false
	for i := range list {
		if d := &list[i]; d.SetUp && d.Offering == offering && d.Until > at+1 {
			d.Until, changed = at+1, true
		}
	}
	if !changed {
		return nil
	}
	return c.s.saveDiscounts(ctx, tx, sub, list)
}

// CheckRegion refuses a region that is offline.
func (c ComingDiscounts) CheckRegion(ctx context.Context, region string) error {
	return c.s.checkRegion(ctx, region)
}
