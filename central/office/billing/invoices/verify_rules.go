package invoices

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// Excess is an amount that was given back, or paid out, beyond what the rules allow.
type Excess struct {
	Account  string
	Document string // the number of the invoice, or the id of the payout
	Amount   money.Amount
	Payout   bool
	Earlier  bool // an earlier release did it, so it is no fault of this one

	Stray money.Amount // the part of Amount that regions refunded in the name of another plan
}

const allAccounts = `SELECT id FROM accounts WHERE id > $1 ORDER BY id LIMIT $2`

// Excesses checks some accounts, as I6 and I8 do.
func Excesses(ctx context.Context, tx store.Tx, accounts []string) ([]Excess, error) {
	accounts, err := db.Values[string](ctx, tx, "list accounts that were given something back", `
		SELECT account FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND (kind <> 'invoice' OR total < 0)
		UNION SELECT account FROM daily_charges WHERE account = ANY($1::TEXT[]) AND kind IN ('fee_refund', 'correction')
		UNION SELECT account FROM centre_movements WHERE account = ANY($1::TEXT[]) AND kind IN ('write_off', 'payout')`,
		accounts)
	if err != nil || len(accounts) == 0 {
		return nil, err
	}
	found, err := overReduced(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	paid, err := overPaid(ctx, tx, accounts)
	return append(found, paid...), err
}

// ChangedAccounts lists the accounts that have had a document, a write-off or a payout since an instant. Besides a
// region's refund, only these can cause an Excess.
func ChangedAccounts(ctx context.Context, tx store.Tx, since time.Time) ([]string, error) {
	return db.Values[string](ctx, tx, "list accounts with new documents", `SELECT a.id FROM accounts AS a
		WHERE EXISTS (SELECT 1 FROM invoice_shares WHERE account = a.id AND issued_at >= $1 OFFSET 0)
			OR EXISTS (SELECT 1 FROM centre_movements WHERE account = a.id AND at_us >= $2 OFFSET 0)`,
		since, since.UnixMicro())
}

// overReduced finds the invoices of which more was given back than they charged.
func overReduced(ctx context.Context, tx store.Tx, accounts []string) (found []Excess, _ error) {
	refunds, err := readRefunds(ctx, tx, accounts, true)
	if err != nil {
		return nil, err
	}
	refunds = slices.DeleteFunc(refunds, func(r Refund) bool { return r.IsDue() })
	strays, err := strayRefunds(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	all := slices.Concat(refunds, strays)
	ids, err := db.Values[string](ctx, tx, "list reduced invoices", `SELECT i.id FROM invoice_shares AS s JOIN invoices AS i ON i.id = s.invoice
		WHERE s.account = ANY($1::TEXT[]) AND (i.credited > 0 OR i.id = ANY($2::TEXT[])) GROUP BY i.id ORDER BY i.id`,
		accounts, db.Column(all, func(r Refund) string { return r.Of }))
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	p := newPlan()
	headers, err := readHeaders(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	docs := make([]*Invoice, len(headers))
	for i := range headers {
		docs[i], p.docs[headers[i].ID] = &headers[i], &headers[i]
	}
	slices.SortFunc(docs, oldestFirst)
	if err := loadParts(ctx, tx, ids, p.docs); err != nil {
		return nil, err
	}
	since, err := db.Value[int64](ctx, tx, "read the start of the money rules", `SELECT `+sinceSQL)
	if err != nil {
		return nil, err
	}
	left, err := readRemainders(ctx, tx, docs, refunds)
	if err != nil {
		return nil, err
	}
	leftOfAll := left
	if len(strays) > 0 {
		if leftOfAll, err = readRemainders(ctx, tx, docs, all); err != nil {
			return nil, err
		}
	}
	for _, v := range docs {
		earlier := v.CreatedAt.UnixMicro() <= since
		e := v.excess(left[v.ID], accounts, earlier)
		if more := v.excess(leftOfAll[v.ID], accounts, earlier).Amount - e.Amount; more > v.Currency.MinorUnit() {
			e.Earlier = e.Earlier || e.Amount == 0
			e.Amount, e.Stray = e.Amount+more, more
		}
		if e.Amount > 0 {
			found = append(found, e)
		}
	}
	return found, nil
}

// excess sums what was given back too much of the lines of some accounts. A refund that no note names is scaled to its
// line, which may be off by a minor unit.
func (v *Invoice) excess(left remainders, accounts []string, earlier bool) Excess {
	e := Excess{Account: v.Account, Document: v.Number, Earlier: earlier}
	var standing, slack money.Amount
	if earlier {
		slack = v.Currency.MinorUnit()
	}
	for i, r := range left {
		standing += max(r.gross(), 0)
		l := &v.Lines[i]
		if over := -min(r.gross(), r.tax); l.Net > 0 && over > slack && slices.Contains(accounts, l.Account) {
			e.Amount, e.Earlier = e.Amount+over, e.Earlier && !r.recent
		}
	}
	if over := v.WrittenOff - standing; over > slack && slices.Contains(accounts, v.Account) {
		e.Amount += over
	}
	return e
}

// overPaid finds the payouts that took more than had come in. A chargeback at the same instant counts as later.
func overPaid(ctx context.Context, tx store.Tx, accounts []string) (found []Excess, _ error) {
	return db.Rows[Excess](ctx, tx, "compare payouts with payments", `WITH flows AS (`+cashFlows+`)
		SELECT m.account, m.id AS document, least(-sum(f.cash), -m.amount)::INT8 AS amount, TRUE AS payout, m.at_us <= `+sinceSQL+` AS earlier
		FROM centre_movements AS m JOIN flows AS f ON f.account = m.account AND f.kind NOT IN ('transfer_out', 'gift_out')
			AND (f.at < m.at_us OR f.at = m.at_us AND (f.cash > 0 OR f.kind = 'payout'))
		WHERE m.account = ANY($1::TEXT[]) AND m.kind = 'payout'
		GROUP BY m.account, m.id, m.amount, m.at_us HAVING sum(f.cash) < 0 ORDER BY m.account, m.at_us`, accounts)
}

// verifyExcesses fails on an excess of this release, and counts those of earlier ones.
func verifyExcesses(
	ctx context.Context, tx store.Tx, f *verify.Finding,
	find func(context.Context, store.Tx, []string) ([]Excess, error), format string,
) error {
	earlier := 0
	err := inBatches(ctx, tx, f, allAccounts, func(accounts []string) error {
		found, err := find(ctx, tx, accounts)
		for _, e := range found {
			if e.Earlier {
				earlier++
			} else {
				fail(f, format, e.Account, e.Document, e.Amount)
			}
		}
		return err
	})
	if f.OK && earlier > 0 {
		f.Detail += fmt.Sprintf("; cases from before the upgrade, listed under revenue assurance: %d", earlier)
	}
	return err
}

func verifyReductions(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	return verifyExcesses(ctx, tx, f, overReduced, "account %s: the credit notes, refunds and write-offs of %s exceed its charges by %s")
}

func verifyPayouts(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	return verifyExcesses(ctx, tx, f, overPaid, "account %s: payout %s exceeds the money that had come in by %s")
}

// verifyOpenItems looks for a debt that is no item, and for funds that the allocation would apply to an item. An account
// that the daily job has yet to see after an upgrade is counted.
func verifyOpenItems(ctx context.Context, tx store.Tx, database *cockroach.DB, f *verify.Finding) error {
	if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
		f.Detail = "open items were not checked: the projections are being rebuilt"
		return err
	}
	since, err := db.Value[int64](ctx, tx, "read the start of the money rules", `SELECT `+sinceSQL)
	if err != nil {
		return err
	}
	waiting := 0
	err = inBatches(ctx, tx, f, allAccounts, func(accounts []string) error {
		p, err := readOpen(ctx, tx, accounts)
		if err != nil {
			return err
		}
		if err := p.recountFunds(ctx, tx, accounts); err != nil {
			return err
		}
		known, err := readAccounts(ctx, tx, accounts)
		if err != nil {
			return err
		}
		for _, account := range accounts {
			i := slices.IndexFunc(p.funds[account], func(x *fund) bool { return x.Kind == fundOwed && -x.Free >= known[account].Currency.MinorUnit() })
			if i < 0 {
				continue
			}
			if x := p.funds[account][i]; x.At > since {
				fail(f, "account %s owes %s (%s) that is no open item", account, -x.Free, x.Source)
			}
			waiting++
			delete(p.funds, account)
		}
		p.run()
		for _, a := range p.changes {
			v := p.docs[a.Invoice]
			if a.Amount < v.Currency.MinorUnit() {
				continue
			}
			reserved, err := hasAllowance(ctx, tx, database, a.Account, v.Currency)
			if err != nil {
				return err
			}
			if !reserved {
				fail(f, "account %s has %s of free credit while %s is open", a.Account, a.Amount, v.Number)
			}
		}
		return nil
	})
	if f.OK && waiting > 0 {
		f.Detail += fmt.Sprintf("; accounts that wait for the job invoices.allocate after the upgrade: %d", waiting)
	}
	return err
}

// hasAllowance reports whether an account has had a money allowance, which is free credit that settles nothing. How much
// of it is spent cannot be checked, because the projections lag behind the buckets.
func hasAllowance(ctx context.Context, tx store.Tx, database *cockroach.DB, account string, c money.Currency) (bool, error) {
	states, err := database.Buckets(tx).OfAccount(ctx, account)
	return slices.ContainsFunc(states, func(b buckets.State) bool { return b.Given && b.Unit == journal.Unit(c) }), err
}

func verifyRefundTax(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	return inBatches(ctx, tx, f, `SELECT id FROM invoices WHERE id > $1 AND kind = 'credit_note' AND corrects <> ''
		AND state <> 'draft' ORDER BY id LIMIT $2`, func(ids []string) error {
		wrong, err := db.Rows[struct{ Account, Note, Invoice string }](ctx, tx, "compare credited lines",
			`SELECT l.account, n.number AS note, i.number AS invoice
			FROM invoices AS n JOIN invoice_lines AS l ON l.invoice = n.id JOIN invoices AS i ON i.id = n.corrects
			JOIN invoice_lines AS o ON o.invoice = i.id AND o.n = l.corrects
			WHERE n.id = ANY($1::TEXT[]) AND (l.tax_rate <> o.tax_rate OR l.tax_category <> o.tax_category OR n.booked AND l.net_price <> o.net_price)
			ORDER BY n.id LIMIT 1`, ids)
		for _, w := range wrong {
			fail(f, "account %s: %s is not taxed like the line of %s that it corrects", w.Account, w.Note, w.Invoice)
		}
		return err
	})
}
