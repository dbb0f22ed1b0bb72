CREATE INDEX IF NOT EXISTS invoices_kind ON invoices (kind, issue_date, seq, id) WHERE kind <> 'invoice'
