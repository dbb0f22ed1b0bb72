-- The charges of old systems. amount includes tax, also on a plan with net prices. subscription is a service of Meridian
-- or of former_services, or empty. covers_until is the end of the time that a fee in advance paid for.
--
-- Releases up to 0.4.0 stored neither, so the lateral joins derive them. The service is the account's only one, or its
-- only one on that plan. A fee lasts until the plan's next fee, the paid-until date or the closing, for at most 366 days.
CREATE OR REPLACE VIEW published.imported_charges AS
SELECT h.account, coalesce(h.subscription, 'former-' || f.account, moved.subscription, '') AS subscription,
	h.branch, b.region, h.at, h.kind, h.offering, h.currency, h.amount,
	CASE WHEN h.subscription IS NULL AND h.kind = 'fee' AND h.amount > 0 AND coalesce(later.at, moved.paid_until, f.closed_at) > h.at
		THEN least(coalesce(later.at, moved.paid_until, f.closed_at), h.at + INTERVAL '8784 hours')
		ELSE h.covers_until END AS covers_until
FROM branch_history AS h JOIN branches AS b ON b.id = h.branch
	LEFT JOIN branch_accounts AS f ON f.account = h.account AND f.subscriptions = '[]'
	LEFT JOIN LATERAL (SELECT CASE WHEN count(*) = 1 THEN min(s.id)
				WHEN count(*) FILTER (WHERE s.offering = h.offering) = 1 THEN min(s.id) FILTER (WHERE s.offering = h.offering) END AS subscription,
			to_timestamp(coalesce(max(s.paid_until) FILTER (WHERE s.offering = h.offering), max(s.paid_until))::FLOAT8) AS paid_until
		FROM published.subscriptions AS s WHERE h.subscription IS NULL AND s.account = h.account AND s.cut_over <> 0) AS moved ON TRUE
	LEFT JOIN LATERAL (SELECT min(n.at) AS at FROM branch_history AS n
		WHERE h.subscription IS NULL AND n.account = h.account AND n.offering = h.offering AND n.at > h.at + INTERVAL '12 hours'
			AND n.subscription IS NULL AND n.side = 'charge' AND n.kind = 'fee' AND n.amount > 0) AS later ON TRUE
WHERE h.side = 'charge'
