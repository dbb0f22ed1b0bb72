-- The billing cycle and the payment term of each account. NULL stands for the built-in default.
CREATE OR REPLACE VIEW published.billing_terms AS
SELECT a.id AS account, nullif(p.cycle, '') AS cycle,
	coalesce(nullif(p.term_days, -1)::INT8, (s.value::JSONB ->> 'term_days')::INT8) AS term_days
FROM published.accounts AS a LEFT JOIN billing_profiles AS p ON p.account = a.id
LEFT JOIN billing_settings AS s ON s.name = 'runs'
