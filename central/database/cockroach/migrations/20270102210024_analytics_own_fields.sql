CREATE OR REPLACE VIEW analytics.own_fields AS
SELECT customer, nullif(subscription, '') AS subscription, key AS field, value
FROM published.own_values
