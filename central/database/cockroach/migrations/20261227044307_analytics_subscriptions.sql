CREATE OR REPLACE VIEW analytics.subscriptions AS
SELECT s.id AS subscription, s.account, a.customer, s.home AS region, s.offering,
	CASE WHEN s.terminated THEN 'terminated' WHEN s.barred THEN 'barred' WHEN u.unpaid THEN 'unpaid' ELSE 'active' END AS status,
	to_timestamp((s.created_at::DECIMAL * 0.000001)::FLOAT8) AS created_at, u.paid_until,
	to_timestamp((nullif(s.closed_at, 0)::DECIMAL * 0.000001)::FLOAT8) AS closed_at,
	to_timestamp(coalesce(nullif(s.since, 0)::DECIMAL, s.created_at::DECIMAL * 0.000001)::FLOAT8) AS since
FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account LEFT JOIN subscription_status AS u ON u.subscription = s.id
WHERE NOT EXISTS (SELECT 1 FROM branch_accounts AS r WHERE r.account = s.account AND r.rolled_back)
