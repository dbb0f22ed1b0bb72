CREATE OR REPLACE VIEW analytics.invoices AS
SELECT id AS invoice, number, kind, state, issue_date AS day, due_date, region, entity, customer, account, currency,
	(net::DECIMAL * 0.000001)::DECIMAL(24, 6) AS net,
	(tax::DECIMAL * 0.000001)::DECIMAL(24, 6) AS tax,
	(total::DECIMAL * 0.000001)::DECIMAL(24, 6) AS total,
	(open::DECIMAL * 0.000001)::DECIMAL(24, 6) AS unpaid
FROM invoices WHERE state <> 'draft' AND kind <> 'pro_forma'
