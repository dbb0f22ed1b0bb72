-- It leaves out the stored details of the seller and the buyer.
CREATE OR REPLACE VIEW published.invoices AS
SELECT id, kind, state, entity, series, seq, number, customer, account, region, currency, language, buyer_name,
	issue_date, due_date, period_from, period_to, created_at, run, corrects, reason, booked,
	net, tax, total, previous_balance, payments, adjustments, prepaid, open, credited, written_off
FROM invoices
