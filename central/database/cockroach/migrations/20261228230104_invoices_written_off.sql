CREATE INDEX IF NOT EXISTS invoices_written_off ON invoices (account) WHERE written_off > 0
