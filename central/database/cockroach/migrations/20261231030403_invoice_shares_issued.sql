CREATE INDEX IF NOT EXISTS invoice_shares_issued ON invoice_shares (account, issued_at)
