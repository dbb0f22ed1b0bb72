package orders

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// PurchaseLife is how long an order to buy waits for its region. Turbo that starts much later is of no use.
const PurchaseLife = 15 * time.Minute

// Purchase is a pack or turbo time of a subscription's offering.
type Purchase struct {
	Subscription, Offering, Component string
	Quantity                          int64        // 1 pack, or seconds
	MaxPrice                          money.Amount // the region refuses to charge more
	Reason                            string
}

// BuyTx orders a purchase. The region prices it, and takes all of the price or refuses.
func (s *Service) BuyTx(ctx context.Context, tx store.Tx, in Purchase) (Order, error) {
	return s.place(ctx, tx, feed.Order{Subscription: in.Subscription, Action: feed.ActionBuy, Offering: in.Offering, Reason: in.Reason,
		To: feed.Purchase(in.Component, in.Quantity), Amount: in.MaxPrice, Expires: s.Now().Add(PurchaseLife).Unix()}, Terms{})
}
