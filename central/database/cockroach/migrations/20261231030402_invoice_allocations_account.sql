CREATE INDEX IF NOT EXISTS invoice_allocations_account ON invoice_allocations (account, at)
