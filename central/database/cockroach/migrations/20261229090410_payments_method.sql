CREATE INDEX IF NOT EXISTS payments_method ON payments (method)
