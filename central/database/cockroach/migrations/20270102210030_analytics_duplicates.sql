CREATE OR REPLACE VIEW analytics.duplicates AS
SELECT customer, other AS other_customer
FROM published.likely_duplicates
