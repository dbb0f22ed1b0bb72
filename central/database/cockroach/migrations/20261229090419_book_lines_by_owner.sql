CREATE INDEX IF NOT EXISTS book_lines_owner ON book_lines (owner, day) WHERE owner <> ''
