CREATE OR REPLACE VIEW analytics.sessions AS
SELECT (n.started_at AT TIME ZONE 'UTC')::DATE AS day, n.region, n.nas, nullif(n.subscription, '') AS subscription,
	a.id AS account, a.customer, n.service, n.started_at, n.last_seen, n.seconds, n.bytes_in AS bytes_up, n.bytes_out AS bytes_down,
	CASE n.cause WHEN 0 THEN NULL
		WHEN 1 THEN 'user_request' WHEN 2 THEN 'lost_carrier' WHEN 3 THEN 'lost_service' WHEN 4 THEN 'idle_timeout'
		WHEN 5 THEN 'session_timeout' WHEN 6 THEN 'admin_reset' WHEN 7 THEN 'admin_reboot' WHEN 8 THEN 'port_error'
		WHEN 9 THEN 'nas_error' WHEN 10 THEN 'nas_request' WHEN 11 THEN 'nas_reboot' WHEN 12 THEN 'port_unneeded'
		WHEN 13 THEN 'port_preempted' WHEN 14 THEN 'port_suspended' WHEN 15 THEN 'service_unavailable' WHEN 16 THEN 'callback'
		WHEN 17 THEN 'user_error' WHEN 18 THEN 'host_request' ELSE 'other' END AS end_cause,
	coalesce(b.branch, '(none)') AS branch, 'meridian'::TEXT AS source
FROM network_sessions AS n LEFT JOIN accounts AS a ON a.id = n.account LEFT JOIN branch_accounts AS b ON b.account = n.account
UNION ALL SELECT (u.started_at AT TIME ZONE 'UTC')::DATE, u.region, u.nas, NULL::TEXT, u.account, a.customer, NULL::TEXT, u.started_at, u.last_seen,
	date_part('epoch', u.last_seen)::INT8 - date_part('epoch', u.started_at)::INT8, u.bytes_in, u.bytes_out, NULL::TEXT, u.branch, 'imported:' || u.branch
FROM branch_usage AS u JOIN accounts AS a ON a.id = u.account
