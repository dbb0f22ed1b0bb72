package invoices

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// OfService sums a service's fees and usage, with tax, on the invoices whose periods end between two days. It returns nil
// until the invoice that ends on the last day is issued.
func OfService(ctx context.Context, tx store.Tx, account, subscription, first, last string) (*money.Amount, error) {
	return db.Value[*money.Amount](ctx, tx, "sum a service's lines", `SELECT CASE WHEN max(v.period_to) = $4::TEXT::DATE
			THEN coalesce(sum(l.net + l.tax), 0)::INT8 END
		FROM invoice_shares AS s JOIN invoices AS v ON v.id = s.invoice
			LEFT JOIN invoice_lines AS l ON l.invoice = v.id AND l.subscription = $2 AND l.kind <> $5
		WHERE s.account = $1 AND s.kind = 'invoice' AND s.issued_at IS NOT NULL
			AND v.period_to BETWEEN $3::TEXT::DATE AND $4::TEXT::DATE`, account, subscription, first, last, LineManual)
}
