package invoices

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// IssuedSince returns the ids of the invoices that an account has got since an instant.
func IssuedSince(ctx context.Context, tx store.Tx, account string, since time.Time) ([]string, error) {
	return db.Values[string](ctx, tx, "list an account's new invoices", `SELECT invoice FROM invoice_shares
		WHERE account = $1 AND kind = 'invoice' AND issued_at >= $2`, account, since)
}
