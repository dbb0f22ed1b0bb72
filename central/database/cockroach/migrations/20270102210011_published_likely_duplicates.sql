CREATE OR REPLACE VIEW published.likely_duplicates AS
SELECT customer, other
FROM customer_pairs WHERE NOT different
