-- The pauses that a region has started and not ended, as orders.Pauses finds them. cause is holiday or debt.
CREATE OR REPLACE VIEW running_pauses AS
SELECT p.subscription, p.body::JSONB ->> 'to' AS cause FROM orders AS p
WHERE p.action = 'pause' AND p.status = 'executed' AND NOT EXISTS (
	SELECT 1 FROM orders AS r WHERE r.subscription = p.subscription AND r.action = 'resume' AND r.status = 'executed'
		AND coalesce(r.body::JSONB ->> 'to' = p.id, p.done_at < r.done_at))
