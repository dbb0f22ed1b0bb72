-- True once a journal of the centre is in book_lines. Journals of ledger entries are followed by book_cursors instead.
ALTER TABLE journals ADD COLUMN IF NOT EXISTS booked BOOL
