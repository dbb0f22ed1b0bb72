package postpaid

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// Compensate books a manual credit, which the next invoice shows with its text. The caller's route checks the
// permission.
func Compensate(ctx context.Context, tx store.Tx, env *feature.Env, c *api.Call, account string, amount money.Amount, text, taxCode string) error {
	_, err := service{Env: env}.adjust(ctx, tx, c, AdjustmentRequest{
		Account: account, Kind: string(payments.ManualCredit), Amount: amount.String(), Reason: text, TaxCode: taxCode,
	})
	return err
}
