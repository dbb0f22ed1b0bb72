CREATE INDEX IF NOT EXISTS credit_checks_customer ON credit_checks (customer, seq)
