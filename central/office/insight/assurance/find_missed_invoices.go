package assurance

import "context"

const invoiceMissed = "invoice-missed"

// invoiceMissed finds the accounts that a scheduled run held or failed three days ago, and that still have no invoice.
// Nothing of theirs becomes overdue, so a usage limit does not bound their fees. After 70 days neverInvoiced has them.
func (s *scan) invoiceMissed(ctx context.Context) ([]finding, error) {
	return query[finding](ctx, s, `SELECT `+accountColumns()+`, m.since, m.amount FROM published.accounts AS a JOIN (
			SELECT x.account, min(x.run_at) AS since, max(x.total) AS amount FROM published.billing_exceptions AS x
			WHERE x.run_at < $1 AND x.run_at > $2 AND NOT EXISTS (SELECT 1 FROM published.invoices AS i
				WHERE i.account = x.account AND i.kind = 'invoice' AND i.state <> 'draft'
					AND (i.id = x.invoice OR i.created_at >= x.run_at))
			GROUP BY x.account) AS m ON m.account = a.id`, s.ago(3*day), s.ago(70*day))
}
