CREATE INDEX IF NOT EXISTS invoices_date ON invoices (issue_date, seq, id)
