package postpaid

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// AssignClass gives an account a credit class, if it has none of its own or one of those in replaceable. It reports
// whether it did. The limit stays.
func AssignClass(ctx context.Context, tx store.Tx, account, class string, replaceable []string) (bool, error) {
	n, err := db.Exec(ctx, tx, "assign a credit class", `INSERT INTO account_credit (account, class) VALUES ($1, $2)
		ON CONFLICT (account) DO UPDATE SET class = excluded.class WHERE account_credit.class = ANY($3::TEXT[])`,
		account, class, append([]string{""}, replaceable...))
	return n > 0, err
}

// BookCharge books a manual charge for the account's next invoice. An empty tax code is the default one. It
// checks no permission.
func BookCharge(ctx context.Context, tx store.Tx, env *feature.Env, account string, amount money.Amount, text, taxCode string) error {
	user, _ := access.PrincipalFrom(ctx)
	_, err := service{Env: env}.adjust(ctx, tx, &api.Call{User: user},
		AdjustmentRequest{Account: account, Kind: string(payments.ManualCharge), Amount: amount.String(), Reason: text, TaxCode: taxCode})
	return err
}

// ParseSum reads a field with an amount of zero or more that can be paid in a currency.
func ParseSum(field, text string, currency money.Currency) (money.Amount, error) {
	return parseAmount(field, text, currency)
}

// DefaultCurrency is the currency of the built-in classes: the installation's, or EUR if it names none.
func DefaultCurrency(env *feature.Env) money.Currency { return service{Env: env}.currency() }
