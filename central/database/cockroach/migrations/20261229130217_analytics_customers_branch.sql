CREATE OR REPLACE VIEW analytics.customers AS
SELECT c.id AS customer, c.kind, c.segment, nullif(p.parent, '') AS parent,
	coalesce((SELECT s.home FROM accounts AS a JOIN subscriptions AS s ON s.account = a.id WHERE a.customer = c.id
		ORDER BY s.closed_at <> 0, s.created_at DESC LIMIT 1), '') AS region,
	to_timestamp((c.created_at::DECIMAL * 0.000001)::FLOAT8) AS created_at,
	coalesce((SELECT min(b.branch) FROM accounts AS a JOIN branch_accounts AS b ON b.account = a.id WHERE a.customer = c.id), '(none)') AS branch
FROM customers AS c LEFT JOIN customer_profiles AS p ON p.customer = c.id
