CREATE OR REPLACE VIEW analytics.promotion_costs AS
SELECT p.day, coalesce(s.home, '') AS region, coalesce(b.branch, '(none)') AS branch, a.customer, p.account,
	nullif(p.subscription, '') AS subscription, coalesce(nullif(p.offering, ''), s.offering) AS offering, p.promotion,
	a.currency, (p.discount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS discount,
	(p.bonus::DECIMAL * 0.000001)::DECIMAL(24, 6) AS bonus
FROM published.promotion_days AS p JOIN published.accounts AS a ON a.id = p.account
	LEFT JOIN published.subscriptions AS s ON s.id = p.subscription
	LEFT JOIN published.branch_accounts AS b ON b.account = p.account
