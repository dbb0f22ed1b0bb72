CREATE OR REPLACE VIEW analytics.customer_labels AS
SELECT customer, town, tags
FROM published.customer_labels WHERE town IS NOT NULL OR tags IS NOT NULL
