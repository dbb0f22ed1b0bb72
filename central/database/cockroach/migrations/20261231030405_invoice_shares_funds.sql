CREATE INDEX IF NOT EXISTS invoice_shares_funds ON invoice_shares (account) WHERE kind <> 'invoice' OR total < 0
