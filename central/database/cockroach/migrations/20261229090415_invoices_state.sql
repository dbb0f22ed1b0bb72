CREATE INDEX IF NOT EXISTS invoices_state ON invoices (state, issue_date, seq, id) WHERE state <> 'paid'
