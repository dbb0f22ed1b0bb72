package invoices

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/internal/pure/money"
)

// Hindsight asks what was really owed on an invoice when its late fee was charged.
type Hindsight struct {
	Invoice  *Invoice
	Fee      string                  // the id of the debit note
	At       time.Time               // when it was charged
	Expected map[string]money.Amount // credits that are only previewed, by document
}

// Lateness is what was open of an invoice at an instant, and how much of that was really owed.
type Lateness struct {
	Open, Owed money.Amount
	Credited   bool // a credit note is among the reasons for the difference
}

// pastItem is an item as it stood at an instant, with what has since proved paid or not owed.
type pastItem struct {
	ID                   string
	Open, Paid, Credited money.Amount
}

// timelyPayments begins a query with the payments of the accounts $1 that were booked from the instant $2 on, but had
// been received by the day $3.
const timelyPayments = `WITH timely AS (SELECT p.id, p.amount
	FROM payments AS p JOIN ` + valuedate.Rows + ` AS vd ON vd.payment = p.id AND vd.claim = ''
	WHERE p.account = ANY($1::TEXT[]) AND vd.at >= $2::TIMESTAMPTZ AND vd.received <= $3::DATE)`

// pastItems lists the items of the instant $2 without the late fee $5, in the order in which they are settled.
//
// A later credit note counts, unless it gives back days after the day $4. A region's refund is always for such days,
// except that of an end which counts from before the instant.
const pastItems = timelyPayments + `,
	credits AS (SELECT n.corrects AS invoice, sum(0 - l.net - l.tax) AS amount
		FROM invoice_shares AS s JOIN invoices AS n ON n.id = s.invoice
			JOIN invoice_lines AS l ON l.invoice = n.id AND l.account = s.account
			LEFT JOIN invoice_lines AS o ON o.invoice = n.corrects AND o.n = l.corrects
			LEFT JOIN published.backdated_ends AS e ON e.subscription = l.subscription
		WHERE s.account = ANY($1::TEXT[]) AND s.kind = 'credit_note' AND s.issued_at IS NOT NULL
			AND n.created_at >= $2::TIMESTAMPTZ
			AND CASE WHEN n.booked AND l.kind <> 'correction'
				THEN e.as_of < $2::TIMESTAMPTZ
				ELSE o.period_from IS NULL OR l.period_from <= greatest(o.period_from, $4::DATE) END
		GROUP BY n.corrects),
	since AS (SELECT l.invoice, sum(l.amount) AS amount, sum(l.amount) FILTER (WHERE t.id IS NOT NULL) AS timely
		FROM invoice_allocations AS l LEFT JOIN timely AS t ON t.id = l.source
		WHERE l.account = ANY($1::TEXT[]) AND l.at >= $2::TIMESTAMPTZ GROUP BY l.invoice)
	SELECT i.id, greatest(i.open + coalesce(a.amount, 0), 0)::INT8 AS open, coalesce(c.amount, 0)::INT8 AS credited,
		(CASE WHEN i.issue_date <= $3::DATE THEN coalesce(a.timely, 0) ELSE 0 END)::INT8 AS paid
	FROM invoices AS i LEFT JOIN credits AS c ON c.invoice = i.id LEFT JOIN since AS a ON a.invoice = i.id
	WHERE i.id <> $5 AND i.created_at <= $2::TIMESTAMPTZ AND i.id IN (SELECT invoice FROM invoice_shares
		WHERE account = ANY($1::TEXT[]) AND issued_at IS NOT NULL AND kind NOT IN ('pro_forma', 'credit_note'))
	ORDER BY i.kind = 'deposit', i.due_date, i.created_at, i.seq, i.id`

// Lateness counts the payments and credit notes that were entered after a late fee as if they had come before it.
// A payment must have been received by the due date, or before the day of the fee.
func (s *Service) Lateness(ctx context.Context, tx store.Tx, h Hindsight) (out Lateness, _ error) {
	v, accounts := h.Invoice, accountsOf([]*Invoice{h.Invoice})
	feeDay := Day(h.At.In(s.zone))
	paidBy := slices.MaxFunc([]time.Time{v.Due, feeDay.AddDate(0, 0, -1)}, time.Time.Compare)
	received, err := db.Value[money.Amount](ctx, tx, "sum what was paid on time", timelyPayments+`
		SELECT (coalesce((SELECT sum(amount) FROM timely), 0) - coalesce((SELECT sum(c.amount)
			FROM timely AS t JOIN claims AS c ON c.payment = t.id AND c.kind = 'chargeback'), 0))::INT8`,
		accounts, h.At, paidBy)
	if err != nil {
		return out, err
	}
	items, err := db.Rows[pastItem](ctx, tx, "read the items of an earlier time", pastItems,
		accounts, h.At, paidBy, feeDay, h.Fee)
	if err != nil {
		return out, err
	}
	for i := range items {
		items[i].Credited += h.Expected[items[i].ID]
	}
	return latenessOf(v.ID, items, received, v.Credited+h.Expected[v.ID] >= v.Total), nil
}

// latenessOf lets the money that no item needs settle the oldest ones. cancelled says that nothing is left of the
// invoice. It was then not owed at all, even if a refund gave back a part of it.
func latenessOf(invoice string, items []pastItem, received money.Amount, cancelled bool) (out Lateness) {
	free := received
	for _, x := range items {
		free += max(x.Paid+x.Credited-x.Open, 0) - x.Paid
		out.Credited = out.Credited || x.Credited > 0
	}
	for _, x := range items {
		left := max(x.Open-x.Paid-x.Credited, 0)
		settled := max(min(left, free), 0)
		free -= settled
		if x.ID != invoice {
			continue
		}
		out.Open = x.Open
		if !cancelled || x.Credited == 0 {
			out.Owed = left - settled
		}
	}
	return out
}

// PayersOf returns the accounts of payments, and the accounts whose invoices they have paid.
func PayersOf(ctx context.Context, tx store.Tx, paid []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find the payers", `SELECT account FROM payments WHERE id = ANY($1::TEXT[])
		UNION SELECT v.account FROM payments AS p JOIN invoice_allocations AS l ON l.account = p.account AND l.source = p.id
			JOIN invoices AS v ON v.id = l.invoice WHERE p.id = ANY($1::TEXT[])`, paid)
}
