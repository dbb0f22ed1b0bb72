CREATE INDEX IF NOT EXISTS invoice_lines_service ON invoice_lines (subscription, period_to) WHERE kind = 'fee'
