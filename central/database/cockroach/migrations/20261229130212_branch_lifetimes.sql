-- When each migrated account was a customer of the old system. A first payment or charge in the first 31 days of the
-- branch's history says nothing about the start, so began is NULL. A former account came without a subscription, and only
-- its ended has a meaning. That is NULL if nothing shows that it ever had a service.
CREATE OR REPLACE VIEW branch_lifetimes AS
SELECT a.account, a.branch, a.subscriptions = '[]' AS former, a.loaded_at,
	coalesce(a.since, (SELECT min(h.at) FROM branch_history AS h WHERE h.account = a.account
		HAVING min(h.at) > (SELECT min(e.at) FROM branch_history AS e WHERE e.branch = a.branch) + INTERVAL '744 hours')) AS began,
	coalesce(a.closed_at, (SELECT coalesce(max(CASE WHEN h.side = 'charge' THEN h.at END), max(h.at)) FROM branch_history AS h
		WHERE h.account = a.account AND h.at < a.loaded_at)) AS ended
FROM branch_accounts AS a WHERE NOT a.rolled_back
