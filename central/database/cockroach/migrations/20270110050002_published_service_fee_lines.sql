CREATE OR REPLACE VIEW published.service_fee_lines AS
SELECT l.account, l.subscription, l.invoice, l.n, v.number, v.customer, v.issue_date, v.created_at, l.offering,
	l.component, l.period_from, l.period_to, l.unit, l.exact, l.net, l.tax, l.net_price, v.corrects,
	l.corrects AS corrects_line
FROM invoice_lines AS l JOIN invoices AS v ON v.id = l.invoice
WHERE l.kind = 'fee' AND l.period_from IS NOT NULL AND v.state <> 'draft' AND v.kind <> 'pro_forma'
