CREATE INDEX IF NOT EXISTS customer_merges_survivor ON customer_merges (survivor)
