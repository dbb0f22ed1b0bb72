CREATE INDEX IF NOT EXISTS invoice_allocations_invoice ON invoice_allocations (invoice)
