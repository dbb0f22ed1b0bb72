-- An account that left a branch before its takeover has a row without a subscription.
-- A service from a subscriber file that names no start date began with its import.
CREATE OR REPLACE VIEW analytics.subscriptions AS
SELECT s.id AS subscription, s.account, a.customer, s.home AS region, s.offering,
	CASE WHEN s.terminated THEN 'terminated' WHEN s.barred THEN 'barred' WHEN u.unpaid THEN 'unpaid' ELSE 'active' END AS status,
	to_timestamp((s.created_at::DECIMAL * 0.000001)::FLOAT8) AS created_at, u.paid_until,
	to_timestamp((nullif(s.closed_at, 0)::DECIMAL * 0.000001)::FLOAT8) AS closed_at,
	CASE WHEN s.since = 0 AND s.cut_over <> 0 AND b.account IS NOT NULL
		THEN (SELECT l.began FROM branch_lifetimes AS l WHERE l.account = s.account)
		ELSE to_timestamp(coalesce(nullif(s.since, 0)::DECIMAL, s.created_at::DECIMAL * 0.000001)::FLOAT8) END AS since,
	coalesce(b.branch, '(none)') AS branch, 'meridian'::TEXT AS source,
	CASE WHEN s.terminated THEN 'terminated' WHEN s.barred THEN 'barred' ELSE coalesce(
		(SELECT max(CASE p.cause WHEN 'debt' THEN 'suspended' ELSE 'paused' END) FROM running_pauses AS p WHERE p.subscription = s.id),
		CASE WHEN u.unpaid THEN 'unpaid' ELSE 'active' END) END AS state, nullif(s.promotion, '') AS promotion, b.wave
FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account LEFT JOIN subscription_status AS u ON u.subscription = s.id
	LEFT JOIN branch_accounts AS b ON b.account = s.account
WHERE b.rolled_back IS NOT TRUE
UNION ALL SELECT NULL::TEXT, l.account, a.customer, r.region, NULL::TEXT, 'terminated', l.loaded_at, NULL::TIMESTAMPTZ, l.ended,
	CASE WHEN l.began > l.ended THEN l.ended ELSE l.began END, l.branch, 'imported:' || l.branch, 'terminated', NULL::TEXT,
	(SELECT m.wave FROM branch_accounts AS m WHERE m.account = l.account)
FROM branch_lifetimes AS l JOIN accounts AS a ON a.id = l.account JOIN branch_list AS r ON r.branch = l.branch WHERE l.former AND l.ended IS NOT NULL
