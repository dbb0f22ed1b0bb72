package postpaid

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// UsageCharge is a charge for a service's usage that the centre has priced. It is a manual charge in the books, and
// its invoice line belongs to the service and is taxed like the offering's prices.
type UsageCharge struct {
	ID, Account, Subscription, Offering string
	Amount                              money.Amount
	Currency                            money.Currency
	Description, TaxCode                string
	FirstDay, LastDay                   time.Time
	Due                                 time.Time // the end of the usage; an invoice up to then takes the charge
}

// BookUsage books a charge. A second one with the same ID fails.
func BookUsage(ctx context.Context, tx store.Tx, env *feature.Env, c *UsageCharge) error {
	if _, err := db.Exec(ctx, tx, "store a charge for usage", `INSERT INTO adjustments (account, id, kind, amount, currency, description, reason, tax_code,
			created_at, created_by, subscription, offering, first_day, last_day, due_at)
		VALUES ($1, $2, 'manual_charge', $3, $4, $5, $5, $6, $7, 'system', $8, $9, $10, $11, $12)`,
		c.Account, c.ID, int64(c.Amount), string(c.Currency), c.Description, c.TaxCode, env.Now().UTC().Truncate(time.Microsecond),
		c.Subscription, c.Offering, c.FirstDay, c.LastDay, c.Due); err != nil {
		return err
	}
	_, err := env.Core.Payments.AdjustTx(ctx, tx,
		payments.Adjustment{Key: "adjustment/" + c.ID, Account: c.Account, Kind: payments.ManualCharge, Amount: c.Amount, Reason: c.Description})
	return err
}
