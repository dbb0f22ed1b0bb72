-- The values of the own fields that are not personal. subscription is empty for a customer's field.
CREATE OR REPLACE VIEW published.own_values AS
SELECT p.customer, ''::TEXT AS subscription, v.key, v.value
FROM customer_profiles AS p, jsonb_each_text(nullif(p.details, '')::JSONB -> 'fields') AS v (key, value)
WHERE p.details LIKE '%"fields":%'
UNION ALL
SELECT a.customer, f.subscription, v.key, v.value
FROM service_fields AS f JOIN published.subscriptions AS s ON s.id = f.subscription
	JOIN published.accounts AS a ON a.id = s.account,
	jsonb_each_text(nullif(f.plain::JSONB -> 'Plain', 'null'::JSONB)) AS v (key, value)
