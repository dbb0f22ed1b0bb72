CREATE INDEX IF NOT EXISTS customer_pairs_other ON customer_pairs (other)
