CREATE INDEX IF NOT EXISTS payments_amount ON payments (amount, id)
