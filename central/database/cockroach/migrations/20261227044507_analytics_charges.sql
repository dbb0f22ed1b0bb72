CREATE OR REPLACE VIEW analytics.charges AS
SELECT c.day, coalesce(s.home, a.region, '') AS region, a.customer, c.account, nullif(c.subscription, '') AS subscription,
	c.kind, nullif(c.offering, '') AS offering, nullif(c.component, '') AS component, c.currency,
	(c.amount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS amount, (c.discount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS discount,
	nullif(c.invoice, '') AS invoice
FROM (SELECT day, account, subscription, kind, offering, component, currency, amount, discount, invoice FROM daily_charges
	UNION ALL SELECT (created_at AT TIME ZONE 'UTC')::DATE, account, '', kind, '', '', currency, amount, 0::INT8, invoice
		FROM adjustments WHERE kind <> 'write_off') AS c
	LEFT JOIN subscriptions AS s ON s.id = c.subscription LEFT JOIN analytics.balances AS a ON a.account = c.account
