package invoices

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/timeline"
)

// ExtrasAfter lists a service's set-up charges after an instant, and its debit notes for days that were carried over
// after it. The oldest comes first.
func ExtrasAfter(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, periods []*timeline.Period, at time.Time,
) ([]charged.Extra, error) {
	var notes []string
	var netPrices []bool
	for _, p := range periods {
		for i := 0; i < len(p.Lines) && p.CutAt().After(at); i++ {
			notes = append(notes, reusedNoteID(p, &p.Lines[i]))
			netPrices = append(netPrices, p.Lines[i].NetPrice)
		}
	}
	return db.Rows[charged.Extra](ctx, tx, "list a service's later charges", `SELECT invoice, line, amount,
			coalesce(whole, amount) AS whole, offering, component
		FROM (SELECT coalesce(l.invoice, '') AS invoice, coalesce(l.n, 0)::INT8 AS line, c.amount, l.exact AS whole,
				c.first_at AS at, c.offering, c.component
			FROM daily_charges AS c LEFT JOIN invoices AS v ON v.id = c.invoice AND v.state <> 'draft'
				LEFT JOIN invoice_lines AS l ON l.invoice = v.id AND l.subscription = c.subscription AND l.kind = c.kind
					AND l.offering = c.offering AND l.component = c.component AND l.period_from = c.day
			WHERE c.account = $1 AND c.subscription = $2 AND c.kind = 'one_time' AND c.amount > 0 AND c.first_at > $3
			UNION ALL SELECT v.id, 1::INT8, CASE WHEN t.net_price THEN v.net ELSE v.total END, NULL::INT8, v.created_at,
				'', ''
			FROM unnest($4::TEXT[], $5::BOOL[]) AS t (id, net_price) JOIN invoices AS v ON v.id = t.id) AS u
		ORDER BY at, invoice, line`, sub.Account, sub.ID, at, notes, netPrices)
}
