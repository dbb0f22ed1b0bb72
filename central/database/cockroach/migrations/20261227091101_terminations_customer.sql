CREATE INDEX IF NOT EXISTS terminations_customer ON terminations (customer)
