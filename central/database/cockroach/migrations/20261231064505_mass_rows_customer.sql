CREATE INDEX IF NOT EXISTS mass_rows_customer ON mass_rows (customer)
