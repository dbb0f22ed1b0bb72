package payments

import (
	"context"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/money"
)

// internal reports whether the payment only repays offline credit when an account moves. Neither
// it nor its reversal is the customer's doing, so observers see neither.
func (p *Payment) internal() bool { return strings.HasPrefix(p.Key, moving) }

func (s *Service) notifyReceived(ctx context.Context, tx store.Tx, list []Payment, owners map[string]accounts.Account) error {
	return s.Changes.Notify(ctx, tx, func() (out []observe.Change) {
		for i := range list {
			if p := &list[i]; !p.internal() {
				out = append(out, observe.Change{Kind: observe.PaymentReceived, At: p.At, Customer: owners[p.Account].Customer,
					Account: p.Account, Payment: p.ID, Amount: p.Amount, Currency: p.Currency, Method: p.Method})
			}
		}
		return out
	})
}

func (s *Service) notifyReversed(ctx context.Context, tx store.Tx, p *Payment, c *buckets.Claim) error {
	if p.internal() {
		return nil
	}
	return s.Changes.Notify(ctx, tx, func() []observe.Change {
		return []observe.Change{{Kind: observe.PaymentReversed, At: c.At, Account: p.Account, Payment: p.ID, Claim: c.ID,
			Amount: money.Amount(c.Amount), Currency: p.Currency}}
	})
}
