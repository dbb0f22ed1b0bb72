CREATE INDEX IF NOT EXISTS invoice_allocations_at ON invoice_allocations (at)
