CREATE INDEX IF NOT EXISTS customers_unindexed ON customers (id) WHERE name <> indexed_name
