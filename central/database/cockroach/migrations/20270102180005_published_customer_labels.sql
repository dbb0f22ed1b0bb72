-- Commas separate the tags.
CREATE OR REPLACE VIEW published.customer_labels AS
SELECT customer, town, tags
FROM customer_labels
