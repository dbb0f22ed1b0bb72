-- Deferred revenue reads the lines of credit notes for later days.
CREATE INDEX IF NOT EXISTS invoice_lines_corrections ON invoice_lines (period_to) WHERE corrects > 0
