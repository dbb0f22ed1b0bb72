-- A month's checks read its transactions.
CREATE INDEX IF NOT EXISTS bank_lines_day ON bank_lines (day)
