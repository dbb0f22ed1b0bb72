CREATE INDEX IF NOT EXISTS credit_checks_order ON credit_checks (sales_order)
