CREATE INDEX IF NOT EXISTS invoices_run ON invoices (run, id) WHERE run <> ''
