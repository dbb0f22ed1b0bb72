-- The price follows contract.PerMonth: the CASE has a unit's periods in seven years, which have 84 months.
-- A fee that is taken in daily shares has the month's price.
CREATE OR REPLACE VIEW analytics.plans AS
SELECT id AS offering, body ->> 'name' AS name, body ->> 'service' AS service, body ->> 'currency' AS currency,
	version::INT8 AS version,
	(body -> 'profile' ->> 'down')::INT8 AS down_bps, (body -> 'profile' ->> 'up')::INT8 AS up_bps,
	(SELECT coalesce(sum(coalesce((fee ->> 'monthly_price')::DECIMAL, div((fee ->> 'price')::DECIMAL
			* CASE fee -> 'every' ->> 'unit' WHEN 'day' THEN 2555 WHEN 'week' THEN 365 WHEN 'half-month' THEN 168
				WHEN 'month' THEN 84 ELSE 7 END::DECIMAL,
			84 * (fee -> 'every' ->> 'count')::DECIMAL))), 0) * 0.000001
		FROM jsonb_array_elements(coalesce(body -> 'recurring', '[]'::JSONB)) AS f (fee))::DECIMAL(24, 6) AS monthly_price
FROM (SELECT DISTINCT ON (id) id, version, body::JSONB AS body FROM published.offerings ORDER BY id, version DESC) AS o
