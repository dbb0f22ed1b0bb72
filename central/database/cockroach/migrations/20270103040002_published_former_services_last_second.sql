-- The services that ended before their takeover. Times are Unix microseconds, and began is 0 if it is unknown. monthly is
-- the old price of an average month, after the discount and with tax, or 0. An account of which no service is known
-- counts as one, on the plan of its last charge.
-- ended is the last second of service, as for Meridian's own services: one that was paid until 1 April leaves in March.
-- The end stays as it is if another service begins then, so that a change of plan is no churn. So does the end of an
-- account without services that was charged then.
CREATE OR REPLACE VIEW published.former_services AS
SELECT x.account, x.subscription, x.branch, b.region AS home, x.offering, x.monthly,
	least(coalesce(date_part('epoch', x.began)::INT8, 0), date_part('epoch', x.ended)::INT8) * 1000000 AS began,
	(date_part('epoch', x.ended)::INT8 - CASE WHEN x.began >= x.ended OR x.charged_at_end
		OR (SELECT bool_or(n.began = x.ended) FROM branch_services AS n WHERE n.account = x.account)
		OR (SELECT bool_or(n.since = date_part('epoch', x.ended)::INT8) FROM published.subscriptions AS n
			WHERE n.account = x.account)
		THEN 0 ELSE 1 END) * 1000000 AS ended, x.add_on
FROM (SELECT s.account, s.subscription, l.branch, s.offering, s.monthly, coalesce(s.began, l.began) AS began, s.ended,
		s.add_on, FALSE AS charged_at_end
	FROM branch_services AS s JOIN branch_lifetimes AS l ON l.account = s.account
	UNION ALL SELECT f.account, 'former-' || f.account, f.branch, coalesce((SELECT h.offering FROM branch_entries AS h
			WHERE h.account = f.account AND h.side = 'charge' AND h.offering <> '' ORDER BY h.at DESC, h.offering LIMIT 1), ''),
		0::INT8, f.began, f.ended, FALSE,
		(SELECT bool_or(h.at = f.ended) FROM branch_entries AS h WHERE h.account = f.account AND h.side = 'charge')
	FROM branch_lifetimes AS f WHERE f.former AND NOT EXISTS (SELECT 1 FROM branch_services AS s WHERE s.account = f.account)
) AS x JOIN branches AS b ON b.id = x.branch
WHERE x.ended IS NOT NULL
