package invoices

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// Ids of the findings of Verify.
const (
	CheckCharges     = "I1"
	CheckNumbers     = "I2"
	CheckTotals      = "I3"
	CheckAllocations = "I4"
	CheckBalances    = "I5"
	CheckReductions  = "I6"
	CheckOpenItems   = "I7"
	CheckPayouts     = "I8"
	CheckRefundTax   = "I9"
)

// verifyBatch is how many documents or accounts Verify holds at a time.
const verifyBatch = 500

// Verify checks the documents against the charges, the number series, the allocations and the general ledger, in one
// snapshot. It needs no data key. A database without the tables has nothing to check.
func Verify(ctx context.Context, database *cockroach.DB) ([]verify.Finding, error) {
	return store.Read(ctx, database, "invoices.verify", func(ctx context.Context, tx store.Tx) (out []verify.Finding, _ error) {
		tables, err := db.Value[int64](ctx, tx, "find the invoices' tables", `SELECT count(*) FROM information_schema.tables
			WHERE table_schema = current_schema() AND table_name IN ('invoice_targets', 'centre_movements', 'adjustments', 'daily_movements',
				'money_rules', 'transfer_gifts')`)
		if err != nil {
			return nil, err
		}
		openItems := func(ctx context.Context, tx store.Tx, f *verify.Finding) error {
			return verifyOpenItems(ctx, tx, database, f)
		}
		for _, c := range []struct {
			id, holds string
			run       func(context.Context, store.Tx, *verify.Finding) error
		}{
			{CheckCharges, "each billed charge is on one issued document", verifyCharges},
			{CheckNumbers, "document numbers have no gaps", verifyNumbers},
			{CheckTotals, "totals and tax follow from the lines, and the tax is posted", verifyTotals},
			{CheckAllocations, "open amounts follow from the allocations, and no funds are used twice", verifyAllocations},
			{CheckBalances, "each invoiced account's balance follows from its funds, documents and unbilled charges", balanceCheck(database)},
			{CheckReductions, "no charge is reduced by more than its amount or its tax", verifyReductions},
			{CheckOpenItems, "each debt is an open item, and no account has both free credit and an open item", openItems},
			{CheckPayouts, "no payout exceeds the money that had come in", verifyPayouts},
			{CheckRefundTax, "each credited line has the tax of the line that it corrects", verifyRefundTax},
		} {
			f := verify.Finding{ID: c.id, OK: true, Detail: c.holds}
			if tables < 4 || tables < 6 && c.id >= CheckReductions {
				f.Detail = "there are no invoices to check: the centre is not upgraded yet"
			} else if err := c.run(ctx, tx, &f); err != nil {
				return nil, err
			}
			out = append(out, f)
		}
		return out, nil
	})
}

// fail records the first violation.
func fail(f *verify.Finding, format string, args ...any) {
	if f.OK {
		f.OK, f.Detail = false, fmt.Sprintf(format, args...)
	}
}

// inBatches calls check with the keys that a statement lists in order after $1, at most $2 at a time.
func inBatches(ctx context.Context, tx store.Tx, f *verify.Finding, list string, check func(keys []string) error) error {
	for after := ""; f.OK; {
		keys, err := db.Values[string](ctx, tx, "list what to verify", list, after, verifyBatch)
		if err != nil || len(keys) == 0 {
			return err
		}
		after, f.Checked = keys[len(keys)-1], f.Checked+int64(len(keys))
		if err := check(keys); err != nil {
			return err
		}
	}
	return nil
}

// verifyCharges compares each document's lines with the charges that name it. A charge names one document, so a charge
// that is printed twice leaves one of them with more than its rows.
func verifyCharges(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	hasRates, err := db.Value[bool](ctx, tx, "find the fees' tax rates", `SELECT EXISTS (SELECT 1 FROM information_schema.columns
		WHERE table_schema = current_schema() AND table_name = 'daily_charges' AND column_name = 'line_rate')`)
	if err != nil {
		return err
	}
	return inBatches(ctx, tx, f, allAccounts, func(accounts []string) error {
		wrong, err := db.Rows[struct {
			Account, Invoice string
			Charges, Billed  money.Amount
		}](ctx, tx, "compare charges with documents", `SELECT account, invoice, sum(charges)::INT8 AS charges, sum(billed)::INT8 AS billed FROM (
			SELECT account, invoice, amount AS charges, 0 AS billed FROM daily_charges WHERE account = ANY($1::TEXT[]) AND invoice <> ''
			UNION ALL SELECT account, invoice, amount, 0 FROM adjustments WHERE account = ANY($1::TEXT[]) AND invoice <> ''
			UNION ALL SELECT account, '`+takenBack+`', 0, amount FROM centre_movements WHERE account = ANY($1::TEXT[]) AND kind = 'refund_reduced'
			UNION ALL SELECT s.account, s.invoice, 0, s.total - s.added_tax + s.carry FROM invoice_shares AS s WHERE s.account = ANY($1::TEXT[])
				AND s.issued_at IS NOT NULL AND (s.kind = 'invoice' OR (SELECT i.booked FROM invoices AS i WHERE i.id = s.invoice))
			) AS u GROUP BY account, invoice HAVING sum(charges) <> sum(billed) ORDER BY account, invoice LIMIT 1`, accounts)
		for _, w := range wrong {
			fail(f, "document %s bills %s for account %s, and the charges that name it are %s", w.Invoice, w.Billed, w.Account, w.Charges)
		}
		if err != nil || !hasRates {
			return err
		}
		return verifyLineRates(ctx, tx, f, accounts)
	})
}

// verifyLineRates compares the tax rates that invoiced fees keep for reports with those of their lines.
func verifyLineRates(ctx context.Context, tx store.Tx, f *verify.Finding, accounts []string) error {
	wrong, err := db.Rows[struct{ Account, Invoice string }](ctx, tx, "compare the fees' tax rates with documents", `SELECT c.account, c.invoice
		FROM daily_charges AS c WHERE c.account = ANY($1::TEXT[]) AND c.line_rate IS NOT NULL AND NOT coalesce((SELECT bool_and(l.rate = c.line_rate)
			FROM `+LineRates+` AS l WHERE l.invoice = c.invoice AND l.account = c.account AND l.subscription = c.subscription
				AND l.kind = c.kind AND l.offering = c.offering AND l.component = c.component), FALSE)
		ORDER BY c.account, c.invoice LIMIT 1`, accounts)
	for _, w := range wrong {
		fail(f, "a fee of account %s has another tax rate in reports than on document %s", w.Account, w.Invoice)
	}
	return err
}

// verifyNumbers counts each series' documents. The counter values are unique by an index.
func verifyNumbers(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	all, err := entities.AllSeries(ctx, tx)
	if err != nil {
		return err
	}
	for _, s := range all {
		got, err := db.Row[struct{ Stored, Inside int64 }](ctx, tx, "count a series", `SELECT count(*) AS stored, count(*) FILTER (WHERE seq BETWEEN $3 AND $4
				AND NOT EXISTS (SELECT 1 FROM unnest($5::INT8[], $6::INT8[]) AS g (low, high) WHERE seq BETWEEN g.low AND g.high)) AS inside
			FROM invoices WHERE entity = $1 AND series = $2 AND seq <> 0`, s.Entity, s.ID, s.First, s.Last,
			db.Column(s.Gaps, func(g entities.NumberGap) int64 { return g.From }), db.Column(s.Gaps, func(g entities.NumberGap) int64 { return g.To }))
		if err != nil {
			return err
		}
		if f.Checked += got.Stored; got.Stored != s.Issued() || got.Inside != got.Stored {
			fail(f, "series %s of entity %s has used %d numbers; %d of them have a document, and %d documents have other numbers",
				s.ID, s.Entity, s.Issued(), got.Inside, got.Stored-got.Inside)
		}
	}
	return nil
}

const issuedIDs = `SELECT id FROM invoices WHERE id > $1 AND state <> 'draft' ORDER BY id LIMIT $2`

func verifyTotals(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	return inBatches(ctx, tx, f, issuedIDs, func(ids []string) error {
		docs, err := readHeaders(ctx, tx, ids)
		if err != nil {
			return err
		}
		byID := make(map[string]*Invoice, len(docs))
		for i := range docs {
			byID[docs[i].ID] = &docs[i]
		}
		if err := loadParts(ctx, tx, ids, byID); err != nil {
			return err
		}
		posted, err := postedTax(ctx, tx, docs)
		for i := range docs {
			v := &docs[i]
			if v.Kind.IsDocument() && !v.addsUp() {
				fail(f, "the totals, taxes or subtotals of %s do not follow from its lines", v.Number)
			} else if v.Kind != KindProForma && posted[v.ID] != v.Tax {
				fail(f, "%s has %s of tax, and %s is posted to tax payable", v.Number, v.Tax, posted[v.ID])
			}
		}
		return err
	})
}

// addsUp reports whether Compute gives what is stored.
func (v *Invoice) addsUp() bool {
	for i := range v.Lines { // a credit note's tax may have been bounded by what was left; I6 checks that
		if l := &v.Lines[i]; l.Corrects > 0 {
			l.most = &remainder{net: -l.Net, tax: -l.Tax}
		}
	}
	again := *v
	again.Lines = slices.Clone(v.Lines)
	return again.Compute() == nil && again.Net == v.Net && again.Tax == v.Tax && again.Total == v.Total &&
		slices.Equal(again.Lines, v.Lines) && slices.Equal(again.Taxes, v.Taxes) && slices.EqualFunc(again.Shares, v.Shares, func(a, b Share) bool {
		return a.Account == b.Account && a.Total == b.Total && a.AddedTax == b.AddedTax && a.Carry == b.Carry
	})
}

// postedTax returns what each document has credited to tax payable.
func postedTax(ctx context.Context, tx store.Tx, docs []Invoice) (map[string]money.Amount, error) {
	var sources, owners []string
	for i := range docs {
		for _, source := range docs[i].taxJournals() {
			sources, owners = append(sources, source), append(owners, docs[i].ID)
		}
	}
	rows, err := db.Rows[Invoice](ctx, tx, "read posted tax", `SELECT t.id, (-sum(p.amount))::INT8 AS tax FROM unnest($1::TEXT[], $2::TEXT[]) AS t (source, id)
		JOIN postings AS p ON p.source = t.source WHERE p.account = $3 GROUP BY t.id`, sources, owners, journal.TaxPayable)
	out := make(map[string]money.Amount, len(rows))
	for i := range rows {
		out[rows[i].ID] = rows[i].Tax
	}
	return out, err
}

func verifyAllocations(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	wrong, err := db.Rows[allocation](ctx, tx, "compare shares with allocations", `SELECT invoice, debtor, sum(amount)::INT8 AS amount FROM (
		SELECT invoice, debtor, amount FROM invoice_allocations
		UNION ALL SELECT invoice, account, open - CASE WHEN total > 0 AND issued_at IS NOT NULL
		AND kind <> 'pro_forma' THEN total ELSE 0 END FROM invoice_shares
		) AS u GROUP BY invoice, debtor HAVING sum(amount) <> 0 ORDER BY invoice, debtor LIMIT 1`)
	if err != nil {
		return err
	}
	for _, w := range wrong {
		fail(f, "the open amount of account %s in document %s differs by %s from its allocations", w.Debtor, w.Invoice, w.Amount)
	}
	if err := verifyFunds(ctx, tx, f); err != nil {
		return err
	}
	return inBatches(ctx, tx, f, issuedIDs, func(ids []string) error {
		p := newPlan()
		if err := p.readDocs(ctx, tx, slices.Clone(ids)); err != nil {
			return err
		}
		for _, id := range ids {
			v, was := p.docs[id], p.before[id]
			if v.restate(); v.Open != was.Open || v.State != was.State || slices.ContainsFunc(v.Shares, func(s Share) bool { return s.Open < 0 }) {
				fail(f, "%s is stored as %s with %s open, and its allocations make it %s with %s open", v.Number, was.State, was.Open, v.State, v.Open)
			}
		}
		return nil
	})
}

// verifyFunds looks for a payment, credit note or write-off of which more is allocated than it has.
func verifyFunds(ctx context.Context, tx store.Tx, f *verify.Finding) error {
	return inBatches(ctx, tx, f, invoicedAccounts, func(accounts []string) error {
		p := newPlan()
		err := p.recountFunds(ctx, tx, accounts)
		for _, account := range accounts {
			for _, x := range p.funds[account] {
				if x.Free < 0 && x.Kind != fundOther && x.Kind != fundOwed {
					fail(f, "%s more than it has is allocated of %s %s of account %s", -x.Free, x.Kind, x.Source, account)
				}
			}
		}
		return err
	})
}
