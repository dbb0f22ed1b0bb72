package postpaid

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
)

// BookGoodwill books a manual credit that the system grants. Its amount is negative, and includes tax.
func BookGoodwill(ctx context.Context, tx store.Tx, env *feature.Env, c *Unbilled, currency money.Currency) error {
	now := env.Now().UTC().Truncate(time.Microsecond)
	_, err := db.Exec(ctx, tx, "store goodwill", `INSERT INTO adjustments (account, id, kind, amount, currency, description,
		reason, tax_code, created_at, created_by) VALUES ($1, $2, 'manual_credit', $3, $4, $5, $5, $6, $7, 'system')`,
		c.Account, c.ID, int64(c.Amount), string(currency), c.Description, c.TaxCode, now)
	if err != nil {
		return err
	}
	gift := giveaway.Gift{Kind: giveaway.Credit, Source: c.ID, Account: c.Account, Amount: -c.Amount, Currency: currency,
		Reason: c.Description}
	if err := giveaway.Give(ctx, tx, env, gift); err != nil {
		return err
	}
	_, err = env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
		Key: "adjustment/" + c.ID, Account: c.Account, Kind: payments.ManualCredit, Amount: -c.Amount, Reason: c.Description,
	})
	return err
}
