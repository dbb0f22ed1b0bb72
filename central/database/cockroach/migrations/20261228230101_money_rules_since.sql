-- The time of the newest document, movement, claim or refund. A new installation gets no row.
INSERT INTO money_rules (id, since_us) SELECT 1, max(at_us) FROM (
	SELECT max(at_us) AS at_us FROM centre_movements
	UNION ALL SELECT max(at_us) FROM claims
	UNION ALL SELECT (extract(epoch FROM max(created_at)) * 1000000)::INT8 FROM invoices
	UNION ALL SELECT (extract(epoch FROM max(last_at)) * 1000000)::INT8 FROM daily_charges WHERE amount < 0) AS newest
	HAVING max(at_us) IS NOT NULL
	ON CONFLICT (id) DO NOTHING
