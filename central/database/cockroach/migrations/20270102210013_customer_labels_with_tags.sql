-- The export watches whether any row is left.
CREATE INDEX IF NOT EXISTS customer_labels_with_tags ON customer_labels (customer) WHERE tags IS NOT NULL
