CREATE INDEX IF NOT EXISTS invoices_unpaid ON invoices (issue_date, seq, id) WHERE open > 0
