CREATE INDEX IF NOT EXISTS invoice_shares_account ON invoice_shares (account)
