CREATE INDEX IF NOT EXISTS bank_lines_repeats ON bank_lines (repeats) WHERE repeats <> ''
