CREATE OR REPLACE VIEW analytics.plan_months AS
SELECT month, region, coalesce(nullif(branch, ''), '(none)') AS branch, nullif(r.customer, '') AS customer,
	nullif(account, '') AS account, nullif(subscription, '') AS subscription, currency,
	nullif(offering, '') AS offering, opening > 0 AS at_start, closing > 0 AS at_end, served > 0 AS served,
	((opening_price - opening_off)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS opening_mrr,
	((closing_price - closing_off)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS mrr,
	((charged)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS charged,
	((revenue)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS revenue,
	((revenue - deferred)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS earned
FROM rollup_months AS r
