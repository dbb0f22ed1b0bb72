CREATE INDEX IF NOT EXISTS bank_lines_waiting ON bank_lines (day, id) WHERE state = 'unidentified'
