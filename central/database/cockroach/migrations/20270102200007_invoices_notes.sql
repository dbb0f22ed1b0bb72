CREATE INDEX IF NOT EXISTS invoices_notes ON invoices (account) WHERE kind <> 'invoice'
