-- An open item that is no document, such as a chargeback, is unpaid but was never invoiced: its net and total are 0.
CREATE OR REPLACE VIEW analytics.invoices AS
SELECT id AS invoice, number, kind, state, issue_date AS day, due_date, region, entity, customer, account, currency,
	(CASE WHEN kind IN ('invoice', 'credit_note', 'debit_note') THEN net ELSE 0 END::DECIMAL * 0.000001)::DECIMAL(24, 6) AS net,
	(tax::DECIMAL * 0.000001)::DECIMAL(24, 6) AS tax,
	(CASE WHEN kind IN ('invoice', 'credit_note', 'debit_note') THEN total ELSE 0 END::DECIMAL * 0.000001)::DECIMAL(24, 6) AS total,
	(open::DECIMAL * 0.000001)::DECIMAL(24, 6) AS unpaid
FROM invoices WHERE state <> 'draft' AND kind <> 'pro_forma'
