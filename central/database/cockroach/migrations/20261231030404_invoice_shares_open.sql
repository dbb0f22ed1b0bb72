CREATE INDEX IF NOT EXISTS invoice_shares_open ON invoice_shares (account) WHERE open > 0
