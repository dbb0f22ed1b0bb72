package dayend

import (
	"context"
	"time"

	"meridian/central/base/store"
)

// ReadForPositions is Read for At.Positions and At.Debts, which can also go back from a month that ends up to a year later.
func ReadForPositions(ctx context.Context, tx store.Tx, day time.Time) (Carried, error) {
	c, err := Read(ctx, tx, day.AddDate(1, 0, 0))
	c.later = c.day.After(day)
	return c, err
}

// carriedBeyond takes the rows of finalDebts that came after the day out of the sums of a later month.
func (e At) carriedBeyond() []string {
	c := e.Carried
	if !c.later {
		return nil
	}
	between := `v.state <> 'draft' AND v.kind <> 'pro_forma'
		AND v.issue_date > ` + e.Day + ` AND v.issue_date <= ` + c.daySQL()
	// As in finalUntil, no allocation is more than clockMargin older than its document.
	oldest := `(SELECT min(v.created_at) - INTERVAL '24 hours' FROM invoices AS v WHERE ` + between + `)`
	return []string{
		`SELECT l.account, '', 0, 0 - l.carry - least(l.total, 0) FROM invoices AS v` +
			c.join(`SELECT account, carry, total FROM invoice_shares WHERE invoice = v.id AND kind = 'invoice'`, `l`) +
			` WHERE ` + between,
		`SELECT l.account, '', 0, 0 - l.amount FROM invoice_allocations AS l` + e.withInvoice() + `
			WHERE l.at >= ` + oldest + ` AND l.at < ` + instantSQL(c.until) + ` AND ` + between,
		`SELECT account, '', 0, amount FROM payments WHERE at_us >= ` + e.Micros + ` AND at_us < ` + microsSQL(c.until),
	}
}
