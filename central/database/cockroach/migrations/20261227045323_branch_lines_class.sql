CREATE INDEX IF NOT EXISTS branch_lines_class ON branch_lines (run, class, n)
