CREATE INDEX IF NOT EXISTS bank_lines_import ON bank_lines (import_id, position)
