CREATE INDEX IF NOT EXISTS invoices_open ON invoices (account) WHERE open > 0
