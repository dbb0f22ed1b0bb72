CREATE INDEX IF NOT EXISTS customers_unsounded ON customers (id) WHERE name <> sounded_name
