CREATE INDEX IF NOT EXISTS invoices_drafts ON invoices (issue_date, seq, id) WHERE state = 'draft'
