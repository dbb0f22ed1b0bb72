CREATE INDEX IF NOT EXISTS customers_created ON customers (created_at, id)
