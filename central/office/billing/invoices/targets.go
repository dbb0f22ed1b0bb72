package invoices

import (
	"context"
	"errors"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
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

// Assign moves a payment that was taken earlier to an open or written-off item. The invoices that it paid before are open again.
func (s *Service) Assign(ctx context.Context, tx store.Tx, v *Invoice, payment string) error {
	if v.Open <= 0 && v.WrittenOff == 0 {
		return errNothingOpen(v)
	}
	named, err := db.Row[struct{ Key, Account string }](ctx, tx, "read a payment", `SELECT key, account FROM payments WHERE id = $1`, payment)
	if errors.Is(err, store.ErrNotFound) || err == nil && !slices.Contains(accountsOf([]*Invoice{v}), named.Account) {
		return fault.Missing("payment", payment, "a payment with this id on the invoice's accounts", "choose one of the customer's payments")
	} else if err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "name an invoice", `INSERT INTO invoice_targets (key, invoice) VALUES ($1, $2)
		ON CONFLICT (key) DO UPDATE SET invoice = excluded.invoice`, named.Key, v.ID); err != nil {
		return err
	}
	accounts := []string{named.Account}
	p, err := readOpen(ctx, tx, accounts, v.Account)
	if err != nil {
		return err
	}
	if err := p.readFunds(ctx, tx, accounts); err != nil {
		return err
	}
	f := p.fund(named.Account, fundPayment, payment)
	f.Target, f.redo, f.fresh = v.ID, true, true
	if err := s.solve(ctx, tx, p); err != nil {
		return err
	}
	return s.save(ctx, tx, p, s.env.Now(), nil)
}
