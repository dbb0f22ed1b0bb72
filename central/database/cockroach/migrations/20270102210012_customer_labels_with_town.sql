-- The export watches whether any row is left.
CREATE INDEX IF NOT EXISTS customer_labels_with_town ON customer_labels (customer) WHERE town IS NOT NULL
