CREATE INDEX IF NOT EXISTS payments_at ON payments (at_us, id)
