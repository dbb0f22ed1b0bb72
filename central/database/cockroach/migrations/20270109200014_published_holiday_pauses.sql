-- The holiday pauses that a region has started, in Unix microseconds. ended is NULL while one runs. A pause that a
-- takeover has brought began when the paid period of the old system ended.
CREATE OR REPLACE VIEW published.holiday_pauses AS
SELECT p.account, p.subscription,
	CASE WHEN p.cause = 'takeover' THEN least(p.done_at, (SELECT s.paid_until * 1000000 FROM subscriptions AS s WHERE s.id = p.subscription))
		ELSE p.done_at END AS began,
	(SELECT min(r.done_at) FROM orders AS r WHERE r.subscription = p.subscription AND r.action = 'resume' AND r.status = 'executed'
		AND coalesce(r.body::JSONB ->> 'to' = p.id, p.done_at < r.done_at)) AS ended
FROM orders AS p WHERE p.action = 'pause' AND p.status = 'executed' AND p.body::JSONB ->> 'to' = 'holiday'
