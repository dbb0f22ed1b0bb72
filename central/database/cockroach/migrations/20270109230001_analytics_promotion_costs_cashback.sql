-- The centre debits a reversed cashback itself, so no region's ledger has it.
CREATE OR REPLACE VIEW analytics.promotion_costs AS
SELECT p.day, coalesce(s.home, p.region) AS region, coalesce(b.branch, '(none)') AS branch, a.customer, p.account,
	nullif(p.subscription, '') AS subscription, coalesce(nullif(p.offering, ''), s.offering) AS offering, p.promotion,
	a.currency, (p.discount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS discount,
	(p.bonus::DECIMAL * 0.000001)::DECIMAL(24, 6) AS bonus
FROM (SELECT account, day, subscription, offering, promotion, discount, bonus, ''::TEXT AS region
		FROM published.promotion_days
	UNION ALL SELECT m.account,
			(to_timestamp(m.at_us::FLOAT8 * 0.000001) AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE,
			'', '', 'account-cashback', 0::INT8, m.amount,
			coalesce((SELECT min(x.home) FROM published.subscriptions AS x WHERE x.account = m.account), '')
		FROM published.reversed_cashbacks AS m) AS p
	JOIN published.accounts AS a ON a.id = p.account
	LEFT JOIN published.subscriptions AS s ON s.id = p.subscription
	LEFT JOIN published.branch_accounts AS b ON b.account = p.account
