CREATE OR REPLACE VIEW published.fee_lines AS
SELECT s.account, l.subscription, l.invoice, l.n, v.number, v.issue_date, v.created_at, l.offering, l.component,
	l.period_from, l.period_to, l.unit, l.exact, l.net, l.tax, l.net_price, v.corrects, l.corrects AS corrects_line,
	s.issued_at
FROM invoice_shares AS s JOIN invoices AS v ON v.id = s.invoice
	JOIN invoice_lines AS l ON l.invoice = s.invoice AND l.account = s.account
WHERE l.kind = 'fee' AND l.period_from IS NOT NULL AND v.state <> 'draft' AND v.kind <> 'pro_forma'
