CREATE INDEX IF NOT EXISTS customers_companies ON customers (id) WHERE kind = 'company'
