package postpaid

import (
	"cmp"
	"context"
	"time"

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

// Charge is a fee that another feature books.
type Charge struct {
	Account       string
	Amount        money.Amount // with tax
	Text, TaxCode string
	Reason        string // for staff and for ChargesFor; the default is Text
	ExitFee       bool
}

// EndedForDebt is the reason of an exit fee after a termination for debt.
const EndedForDebt = "left early, because the service was terminated for debt"

// BookCharge books a manual charge, which goes on the account's next invoice. It returns the charge's id.
func BookCharge(ctx context.Context, tx store.Tx, env *feature.Env, c Charge) (string, error) {
	user, _ := access.PrincipalFrom(ctx)
	made, err := service{Env: env}.adjust(ctx, tx, &api.Call{User: user}, AdjustmentRequest{
		Account: c.Account, Kind: string(payments.ManualCharge), Amount: c.Amount.String(),
		Reason: cmp.Or(c.Reason, c.Text), Description: c.Text, TaxCode: c.TaxCode, exitFee: c.ExitFee,
	})
	return made.ID, err
}

// InvoiceOf returns the invoice of a manual charge, which is empty until it is invoiced.
func InvoiceOf(ctx context.Context, tx store.Tx, account, charge string) (string, error) {
	return db.Value[string](ctx, tx, "find a charge's invoice",
		`SELECT invoice FROM adjustments WHERE account = $1 AND id = $2`, account, charge)
}

// BookedCharge is a charge with its invoice, which is empty until it is invoiced.
type BookedCharge struct {
	ID, Invoice string
	CreatedAt   time.Time
}

// ChargesFor lists the charges with a reason that a payer and the accounts it pays for have got.
func ChargesFor(ctx context.Context, tx store.Tx, payer, reason string) ([]BookedCharge, error) {
	return db.Rows[BookedCharge](ctx, tx, "find charges by their reason", `SELECT id, invoice, created_at FROM adjustments
		WHERE account IN (SELECT $1::TEXT UNION SELECT id FROM published.accounts WHERE payer = $1::TEXT)
			AND kind = 'manual_charge' AND reason = $2 ORDER BY created_at, id`, payer, reason)
}

// ParseSum reads a field with an amount of zero or more that can be paid in a currency.
func ParseSum(field, text string, currency money.Currency) (money.Amount, error) {
	return parseAmount(field, text, currency)
}

// DefaultCurrency is the currency of the built-in classes: the installation's, or EUR if it names none.
func DefaultCurrency(env *feature.Env) money.Currency { return service{Env: env}.currency() }
