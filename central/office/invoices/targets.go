package invoices

import (
	"context"

	"meridian/central/office/db"
	"meridian/central/store"
)

// Target says that a payment is for an invoice.
type Target struct {
	Key     string // payments.Deposit.Key
	Invoice string // the invoice's id
}

// NameInvoices records the invoices that payments name. Call it before the deposits, in their transaction.
// A payment whose reference holds the number of an open invoice of its account needs no such call.
func NameInvoices(ctx context.Context, tx store.Tx, targets ...Target) error {
	if len(targets) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "name invoices", `INSERT INTO invoice_targets (key, invoice) SELECT key, invoice
		FROM unnest($1::TEXT[], $2::TEXT[]) AS t (key, invoice) ON CONFLICT (key) DO NOTHING`,
		db.Column(targets, func(t Target) string { return t.Key }), db.Column(targets, func(t Target) string { return t.Invoice }))
	return err
}

// ByNumbers returns the issued documents with these printed numbers, without lines and parties. Two legal entities
// may have used the same number.
func ByNumbers(ctx context.Context, tx store.Tx, numbers []string) ([]Invoice, error) {
	return db.Rows[Invoice](ctx, tx, "find invoices by number", `SELECT `+headerColumns+` FROM invoices AS i
		WHERE i.number = ANY($1::TEXT[]) AND i.number <> '' ORDER BY i.number, i.entity`, numbers)
}
