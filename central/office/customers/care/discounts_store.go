package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// A service's discounts are a setting of its home region. So they outlast a new epoch, and a restored centre gets them
// back from the region. Ended ones stay, because a fee in arrears that began in their time is charged later.

const (
	maxDiscounts = 36
	responseLife = 2 * time.Second // for how long a region's response counts
)

type storedDiscount struct {
	contract.Discount
	Reason string `json:"reason"`
	By     string `json:"by"`

	ApprovedBy string `json:"approved_by,omitempty"`
	WasEndless bool   `json:"was_endless,omitempty"` // it had no end until somebody ended it
}

func discountsRef(region, subscription string) regionsettings.Ref {
	return regionsettings.Ref{Kind: contract.DiscountSetting, Region: region, Key: subscription}
}

func readDiscounts(ctx context.Context, tx store.Tx, region, subscription string) ([]storedDiscount, error) {
	list, err := regionsettings.Get[[]storedDiscount](ctx, tx, discountsRef(region, subscription))
	if list == nil {
		return nil, err
	}
	return *list, err
}

// saveDiscounts sends them to the service's home, and to any region that its account is about to move to.
func (s *service) saveDiscounts(ctx context.Context, tx store.Tx, sub *accounts.Subscription, list []storedDiscount) error {
	all, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, sub.Account)
	if err != nil {
		return err
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, db.Column(all, func(x accounts.Subscription) string { return x.ID }))
	if err != nil {
		return err
	}
	regions := []string{sub.Home, sub.MovingTo}
	for i := range open {
		if open[i].Action == feed.ActionMove {
			regions = append(regions, open[i].To)
		}
	}
	if excess := len(list) - maxDiscounts; excess > 0 && list[0].WasEndless { // reports need it for its past fees
		list = slices.Concat(list[:1], list[excess+1:])
	} else if excess > 0 {
		list = list[excess:]
	}
	for _, region := range slices.DeleteFunc(regions, func(name string) bool { return name == "" }) {
		if err := regionsettings.Put(ctx, s.Env, tx, discountsRef(region, sub.ID), list); err != nil {
			return err
		}
	}
	// Reports look here for the kind of discount that each past fee had.
	return corerows.NoteMonths(ctx, tx, map[string]time.Time{sub.Account: {}})
}

// ImportDiscount gives its discount to a service that the same transaction imports. A region gets settings before
// subscriptions, so it applies to the first fee.
func ImportDiscount(
	ctx context.Context, tx store.Tx, env *feature.Env, region, subscription string, d contract.Discount, reason, by string,
) error {
	list := []storedDiscount{{Discount: d, Reason: reason, By: by}}
	return regionsettings.Put(ctx, env, tx, discountsRef(region, subscription), list)
}

// ComingDiscounts gives discounts on a plan that a service will change to.
type ComingDiscounts struct{ s *service }

// NewComingDiscounts must be called while features register.
func NewComingDiscounts(env *feature.Env) ComingDiscounts {
	s := &service{Env: env, asker: newAsker(env.Core.Regions)}
	env.Run(s.asker.probe)
	return ComingDiscounts{s}
}

// Set replaces the discounts of a service that are bound to an offering. It applies no amount limit.
func (c ComingDiscounts) Set(
	ctx context.Context, tx store.Tx, subscription, offering, reason string, steps []contract.Discount,
) error {
	s := c.s
	x, err := s.readDiscounted(ctx, tx, subscription)
	if err != nil {
		return err
	}
	list := slices.DeleteFunc(x.list, func(d storedDiscount) bool {
		return d.Offering == offering && !d.Follows() && d.Until > x.now
	})
	if len(list) == len(x.list) && len(steps) == 0 {
		return nil
	}
	if len(steps) > 0 {
		if err := s.checkRegion(ctx, x.sub.Home); err != nil {
			return err
		}
	}
	user, _ := access.PrincipalFrom(ctx)
	for _, d := range steps {
		list = append(list, storedDiscount{Discount: d, Reason: reason, By: user.Login})
	}
	return s.saveDiscounts(ctx, tx, &x.sub, list)
}

// sendDiscountsAhead gives an account's discounts to the region that it is ordered to move to.
func (s *service) sendDiscountsAhead(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderPlaced || c.Action != string(feed.ActionMove) {
			continue
		}
		subs, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, c.Account)
		if err != nil {
			return err
		}
		for k := range subs {
			list, err := readDiscounts(ctx, tx, subs[k].Home, subs[k].ID)
			if err == nil && list != nil {
				err = regionsettings.Put(ctx, s.Env, tx, discountsRef(c.To, subs[k].ID), list)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// response says when a region last responded. A sandbox's clock can move days within a second.
type response struct{ at, businessAt time.Time }

// checkRegion refuses a region that is offline, because it would go on charging the full fee.
func (s *service) checkRegion(ctx context.Context, region string) error {
	value, _ := s.responded.Load(region)
	last, _ := value.(response)
	if max(time.Since(last.at), s.Now().Sub(last.businessAt)) <= responseLife { //meridian:wallclock
		return nil
	}
	if s.asker.ask(ctx, region, feed.QueryStatus, "", &struct{}{}) == noReply {
		return fault.New(fault.Unavailable, "region", region, "the region did not respond", "try again when it is online")
	}
	s.responded.Store(region, response{time.Now(), s.Now()}) //meridian:wallclock
	return nil
}
