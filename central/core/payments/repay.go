package payments

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/internal/pure/money"
)

// moving begins the key of a payment that an order to move brings.
const moving = "move/"

// RepayTx has an account that is ordered to move owe the centre what its home has lent it while
// that was cut off, since no other region can be repaid. It is a payment that is taken back at
// once: its grant reaches the home before the order and repays the loan, whatever else the account
// owes, and the claim is served by new credit, wherever the account is at home. What open orders to
// move, before, repay is on its way, or has arrived: they repaid all that was lent when they came.
func (s *Service) RepayTx(ctx context.Context, tx store.Tx, o *orders.Order, before []string) error {
	states, err := s.Buckets(tx).Load(ctx, []string{buckets.CashID(o.Account)})
	if err != nil || len(states) != 1 {
		return fmt.Errorf("read the money of account %s: %d buckets found: %w", o.Account, len(states), err)
	}
	l := states[0].Lease(o.Region, max(o.Epoch, 1))
	if l == nil || l.Totals.B == l.Totals.P {
		return nil
	}
	keys := make([]string, len(before))
	for i, id := range before {
		keys[i] = moving + id
	}
	done, err := s.Stores(tx).ByKeys(ctx, keys)
	if err != nil {
		return fmt.Errorf("read what orders to move repaid: %w", err)
	}
	lender, repaid := fmt.Sprintf("%s/%d", o.Region, max(o.Epoch, 1)), l.Totals.P
	for i := range done {
		if done[i].Reference == lender {
			repaid = max(repaid, done[i].Lent)
		}
	}
	if l.Totals.B == repaid {
		return nil
	}
	const why = "lent while the region was cut off, from which the account moves"
	paid, err := s.DepositsTx(ctx, tx, []Deposit{{Key: moving + o.ID, Account: o.Account, Amount: money.Amount(l.Totals.B - repaid), Currency: money.Currency(states[0].Unit),
		Method: "loan", Reference: lender, Opening: true, lent: l.Totals.B}})
	if err != nil {
		return fmt.Errorf("repay what region %s lent account %s: %w", o.Region, o.Account, err)
	}
	_, err = s.ChargebackTx(ctx, tx, Taken{Payment: paid[0].ID, Reason: why})
	return err
}
