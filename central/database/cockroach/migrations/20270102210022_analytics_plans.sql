CREATE OR REPLACE VIEW analytics.plans AS
SELECT DISTINCT ON (id) id AS offering, body::JSONB ->> 'name' AS name, body::JSONB ->> 'service' AS service,
	body::JSONB ->> 'currency' AS currency, version::INT8 AS version
FROM published.offerings AS o ORDER BY id, o.version DESC
