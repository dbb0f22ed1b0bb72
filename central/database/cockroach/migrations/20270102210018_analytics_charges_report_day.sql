-- An imported row has its money only in imported_amount, so the sums that agree with the books stay as they are.
CREATE OR REPLACE VIEW analytics.charges AS
SELECT c.day, coalesce(s.home, a.region, '') AS region, a.customer, c.account, nullif(c.subscription, '') AS subscription,
	c.kind, nullif(c.offering, '') AS offering, nullif(c.component, '') AS component, c.currency,
	(c.amount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS amount, (c.discount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS discount,
	nullif(c.invoice, '') AS invoice, coalesce(a.branch, '(none)') AS branch, 'meridian'::TEXT AS source, 0::DECIMAL(24, 6) AS imported_amount,
	c.report_day
FROM (SELECT day, account, subscription, kind, offering, component, currency, amount, discount, invoice, day AS report_day
		FROM daily_charges WHERE invoice <> 'taken-back'
	UNION ALL SELECT (created_at AT TIME ZONE 'UTC')::DATE, account, '', kind, '', '', currency, amount, 0::INT8, invoice,
			(created_at AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE
		FROM adjustments WHERE kind <> 'write_off') AS c
	LEFT JOIN subscriptions AS s ON s.id = c.subscription LEFT JOIN analytics.balances AS a ON a.account = c.account
UNION ALL SELECT (h.at AT TIME ZONE 'UTC')::DATE, h.region, a.customer, h.account, NULL::TEXT, h.kind, nullif(h.offering, ''), NULL::TEXT, h.currency,
	0::DECIMAL(24, 6), 0::DECIMAL(24, 6), NULL::TEXT, h.branch, 'imported:' || h.branch, (h.amount::DECIMAL * 0.000001)::DECIMAL(24, 6),
	(h.at AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE
FROM branch_entries AS h JOIN accounts AS a ON a.id = h.account WHERE h.side = 'charge'
