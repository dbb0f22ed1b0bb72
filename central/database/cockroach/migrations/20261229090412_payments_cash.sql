CREATE INDEX IF NOT EXISTS payments_cash ON payments (at_us) WHERE lower(method) = 'cash'
