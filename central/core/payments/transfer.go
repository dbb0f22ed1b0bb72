package payments

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/internal/pure/journal"
)

// transferred begins the key of a payment that another account sent; others begin with an
// operator's id.
const transferred = "order/"

// IsInternal reports whether a payment's key is that of money which the centre has moved by itself.
func IsInternal(key string) bool {
	return strings.HasPrefix(key, transferred) || strings.HasPrefix(key, moving) || strings.HasPrefix(key, "write-off/")
}

// ReceiveTx credits an account what another has sent it by an order that its home carried out:
// once, and promotions give nothing for it.
func (s *Service) ReceiveTx(ctx context.Context, tx store.Tx, o *orders.Order) error {
	a, err := s.Accounts(tx).Accounts(ctx, []string{o.To})
	if err != nil || len(a) != 1 {
		return fmt.Errorf("read account %s: %d found: %w", o.To, len(a), err)
	}
	_, err = s.DepositsTx(ctx, tx, []Deposit{{Key: transferred + o.ID, Account: o.To, Amount: o.Amount, Currency: a[0].Currency,
		Method: "transfer", Reference: o.Account, Opening: true, from: journal.Transfers}})
	return err
}

// sent tells whether a payment came from another account.
func (p *Payment) sent() bool { return strings.HasPrefix(p.Key, transferred) }
