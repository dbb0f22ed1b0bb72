-- The town is joined and not stored, so erasure has one place to clear.
CREATE OR REPLACE VIEW analytics.service_months AS
SELECT month, coalesce(min(CASE WHEN served > 0 THEN region END), min(region)) AS region,
	coalesce(nullif(branch, ''), '(none)') AS branch, nullif(r.customer, '') AS customer,
	nullif(account, '') AS account, nullif(subscription, '') AS subscription, currency,
	nullif(coalesce(max(last_offering), max(offering)), '') AS offering,
	(SELECT l.town FROM published.customer_labels AS l WHERE l.customer = r.customer) AS town, min(since) AS since,
	((extract(year FROM month) - extract(year FROM min(since))) * 12
		+ extract(month FROM month) - extract(month FROM min(since)))::INT8 AS tenure_months,
	sum(opening) > 0 AS at_start, sum(closing) > 0 AS at_end, sum(served) > 0 AS served,
	(sum(closing_price)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS list_price,
	(sum(opening_price - opening_off)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS opening_mrr,
	(sum(closing_price - closing_off)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS mrr,
	(sum(unpaid)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS unpaid_mrr,
	CASE WHEN sum(served) = 0 THEN NULL
		WHEN sum(closing) = 0 THEN 'churn'
		WHEN sum(opening) = 0 AND sum(from_file) > 0 THEN 'imported'
		WHEN sum(opening) = 0 AND sum(came_back) > 0 THEN 'returned'
		WHEN sum(opening) = 0 THEN 'new'
		WHEN sum(closing_price - closing_off) > sum(opening_price - opening_off) THEN 'expansion'
		WHEN sum(closing_price - closing_off) < sum(opening_price - opening_off) THEN 'contraction' END AS movement,
	(sum(charged)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS charged,
	(sum(revenue)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS revenue,
	(sum(revenue - deferred)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS earned,
	(sum(imported)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS imported_revenue,
	sum(upload)::INT8 AS bytes_up, sum(download)::INT8 AS bytes_down, sum(unpaid_days)::INT8 AS unpaid_days,
	sum(tickets)::INT8 AS tickets, sum(lost)::INT8 AS lost_seconds, max(left_on) AS left_on, max(reason) AS leaving_reason
FROM rollup_months AS r
GROUP BY r.account, month, r.subscription, currency, r.customer, r.branch,
	CASE WHEN r.subscription = '' THEN r.region END
