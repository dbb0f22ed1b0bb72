package postpaid

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// Unbilled is a manual charge, or with a negative amount a manual credit, that is on no invoice yet.
type Unbilled struct {
	Account, ID          string
	Amount               money.Amount
	Description, TaxCode string
	CreatedAt            time.Time

	// These are set for a UsageCharge.
	Subscription, Offering string
	FirstDay, LastDay      *time.Time
}

// billable joins the adjustments j to the cut-offs t.
const billable = `j.account = t.account AND j.invoice = '' AND j.kind IN ('manual_charge', 'manual_credit')
	AND coalesce(j.due_at, j.created_at) <= t.until`

func cutOffColumns(cuts []projection.CutOff) (accounts []string, until []time.Time) {
	return db.Column(cuts, func(c projection.CutOff) string { return c.Account }),
		db.Column(cuts, func(c projection.CutOff) time.Time { return c.Until })
}

// ListUnbilled returns the adjustments up to the cut-offs by account, oldest first.
func ListUnbilled(ctx context.Context, tx store.Tx, cuts []projection.CutOff) (map[string][]Unbilled, error) {
	accounts, until := cutOffColumns(cuts)
	rows, err := db.Rows[Unbilled](ctx, tx, "unbilled adjustments", `
		SELECT j.account, j.id, j.amount, j.description, j.tax_code, j.created_at, j.subscription, j.offering, j.first_day, j.last_day
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[]) AS t (account, until) JOIN adjustments AS j ON `+billable+`
		ORDER BY j.created_at, j.id`, accounts, until)
	out := map[string][]Unbilled{}
	for _, r := range rows {
		out[r.Account] = append(out[r.Account], r)
	}
	return out, err
}

// CloseUnbilled puts the adjustments that ListUnbilled returns on the cut-offs' invoices.
func CloseUnbilled(ctx context.Context, tx store.Tx, cuts []projection.CutOff) error {
	if len(cuts) == 0 {
		return nil
	}
	accounts, until := cutOffColumns(cuts)
	_, err := db.Exec(ctx, tx, "close adjustments", `UPDATE adjustments AS j SET invoice = t.invoice
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[]) AS t (account, until, invoice) WHERE `+billable,
		accounts, until, db.Column(cuts, func(c projection.CutOff) string { return c.Invoice }))
	return err
}

// UnbilledCredits returns the accounts' manual credits that are on no document, oldest first.
func UnbilledCredits(ctx context.Context, tx store.Tx, accounts []string) ([]Unbilled, error) {
	return db.Rows[Unbilled](ctx, tx, "unbilled credits", `SELECT account, id, amount, description, tax_code, created_at FROM adjustments
		WHERE account = ANY($1::TEXT[]) AND invoice = '' AND kind = 'manual_credit' ORDER BY created_at, id`, accounts)
}

// CloseCredit puts a manual credit on a credit note.
func CloseCredit(ctx context.Context, tx store.Tx, credit Unbilled, note string) error {
	_, err := db.Exec(ctx, tx, "close a credit", `UPDATE adjustments SET invoice = $3 WHERE account = $1 AND id = $2`, credit.Account, credit.ID, note)
	return err
}
