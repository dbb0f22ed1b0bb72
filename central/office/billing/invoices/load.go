package invoices

import (
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// zeroDate is Go's zero time, which stands for NULL in a date.
const zeroDate = `'0001-01-01'::DATE`

// headerColumns are those of invoices AS i, without the parties.
const headerColumns = `i.id, i.kind, i.state, i.entity, i.series, i.seq, i.number, i.customer, i.account, i.region, i.currency, i.language,
	i.issue_date, i.due_date, coalesce(i.period_from, ` + zeroDate + `) AS period_from, coalesce(i.period_to, ` + zeroDate + `) AS period_to,
	i.created_at, i.run, i.corrects, i.reason, i.booked, i.net, i.tax, i.total, i.previous_balance, i.payments, i.adjustments, i.prepaid,
	i.open, i.credited, i.written_off`

func errMissing(id string) error {
	return fault.Missing("id", id, "the invoice", "find the id in the list of invoices")
}

// Load reads a document, or returns a fault.NotFound. The buyer is not masked.
func (s *Service) Load(ctx context.Context, tx store.Tx, id string) (*Invoice, error) {
	docs, err := s.LoadMany(ctx, tx, []string{id})
	if err != nil {
		return nil, err
	}
	if len(docs) == 0 {
		return nil, errMissing(id)
	}
	return docs[0], nil
}

// LoadMany reads those of the documents that exist, in the order of ids, with four statements.
func (s *Service) LoadMany(ctx context.Context, tx store.Tx, ids []string) ([]*Invoice, error) {
	rows, err := db.Rows[struct {
		Invoice
		SellerText, BuyerName string
		Sealed                []byte
	}](ctx, tx, "read invoices", `SELECT `+headerColumns+`, i.seller AS seller_text, i.buyer_name, i.buyer AS sealed,
		coalesce(c.number, '') AS corrects_number, coalesce(c.issue_date, `+zeroDate+`) AS corrects_date
		FROM invoices AS i LEFT JOIN invoices AS c ON c.id = i.corrects WHERE i.id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return nil, err
	}
	byID := make(map[string]*Invoice, len(rows))
	for i := range rows {
		r := &rows[i]
		var seller storedSeller
		if err := json.Unmarshal([]byte(r.SellerText), &seller); err != nil {
			return nil, fmt.Errorf("read the seller of invoice %s: %w", r.ID, err)
		}
		r.Seller, r.Edition = seller.Entity, seller.Edition
		if r.Buyer, err = s.openBuyer(r.ID, r.BuyerName, r.Sealed); err != nil {
			return nil, err
		}
		byID[r.ID] = &r.Invoice
	}
	out := make([]*Invoice, 0, len(rows))
	for _, id := range ids {
		if v := byID[id]; v != nil {
			out = append(out, v)
		}
	}
	return out, loadParts(ctx, tx, ids, byID)
}

// loadParts adds the lines, taxes and shares to the documents.
func loadParts(ctx context.Context, tx store.Tx, ids []string, byID map[string]*Invoice) error {
	lines, err := db.Rows[struct {
		Invoice string
		Line
	}](ctx, tx, "read invoice lines", `SELECT invoice, account, subscription, service, login, kind, offering, component, ref, description,
		coalesce(period_from, `+zeroDate+`) AS period_from, coalesce(period_to, `+zeroDate+`) AS period_to, quantity, unit, exact, discount, amount,
		net_price, tax_code, tax_category, tax_rate, exemption, net, tax, corrects FROM invoice_lines WHERE invoice = ANY($1::TEXT[]) ORDER BY invoice, n`, ids)
	if err != nil {
		return err
	}
	for i := range lines {
		v := byID[lines[i].Invoice]
		v.Lines = append(v.Lines, lines[i].Line)
	}
	type Sum = Tax // an embedded Tax would hide its own field Tax
	taxes, err := db.Rows[struct {
		Invoice string
		Sum
	}](ctx, tx, "read invoice taxes", `SELECT invoice, code, category, rate, exemption, net, tax, added FROM invoice_taxes
		WHERE invoice = ANY($1::TEXT[]) ORDER BY invoice, n`, ids)
	if err != nil {
		return err
	}
	for _, t := range taxes {
		byID[t.Invoice].Taxes = append(byID[t.Invoice].Taxes, t.Sum)
	}
	return loadShares(ctx, tx, ids, byID)
}

func loadShares(ctx context.Context, tx store.Tx, ids []string, byID map[string]*Invoice) error {
	shares, err := db.Rows[struct {
		Invoice string
		Share
	}](ctx, tx, "read invoice shares", `SELECT invoice, account, name, number, total, added_tax, carry, open, debt_change, payments FROM invoice_shares
		WHERE invoice = ANY($1::TEXT[]) ORDER BY invoice, n`, ids)
	for _, s := range shares {
		byID[s.Invoice].Shares = append(byID[s.Invoice].Shares, s.Share)
	}
	return err
}

// Buyers returns the buyers of documents by id, for sorting a print batch by Buyer.PostalKey.
func (s *Service) Buyers(ctx context.Context, tx store.Tx, ids []string) (map[string]Buyer, error) {
	rows, err := db.Rows[struct {
		ID, BuyerName string
		Buyer         []byte
	}](ctx, tx, "read buyers", `SELECT id, buyer_name, buyer FROM invoices WHERE id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return nil, err
	}
	out := make(map[string]Buyer, len(rows))
	for _, r := range rows {
		if out[r.ID], err = s.openBuyer(r.ID, r.BuyerName, r.Buyer); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Carries returns what earlier documents, drafts too, left unbilled by rounding. An account without a carry is absent.
func Carries(ctx context.Context, tx store.Tx, accounts []string) (map[string]money.Amount, error) {
	rows, err := db.Rows[Share](ctx, tx, "read carries", withCheckpoints+`SELECT account, sum(carry)::INT8 AS carry FROM (
			SELECT account, carry FROM k UNION ALL SELECT x.account, x.carry `+laterShares+`
			UNION ALL SELECT account, carry FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND issued_at IS NULL) AS u
		WHERE carry <> 0 GROUP BY account`, accounts)
	out := make(map[string]money.Amount, len(rows))
	for _, r := range rows {
		out[r.Account] = r.Carry
	}
	return out, err
}
