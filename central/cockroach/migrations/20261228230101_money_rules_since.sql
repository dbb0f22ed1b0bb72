-- The time of the newest document, movement, claim or refund. It is 0 in a new installation.
INSERT INTO money_rules (id, since_us) SELECT 1, greatest(
	coalesce((SELECT max(at_us) FROM centre_movements), 0),
	coalesce((SELECT max(at_us) FROM claims), 0),
	coalesce((SELECT (extract(epoch FROM max(created_at)) * 1000000)::INT8 FROM invoices), 0),
	coalesce((SELECT (extract(epoch FROM max(last_at)) * 1000000)::INT8 FROM daily_charges WHERE amount < 0), 0))
	ON CONFLICT (id) DO NOTHING
