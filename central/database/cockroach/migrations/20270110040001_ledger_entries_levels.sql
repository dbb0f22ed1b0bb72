-- The entries that state a region's feature level: the first of an epoch, and watermarks.
CREATE INDEX IF NOT EXISTS ledger_entries_levels ON ledger_entries (region, epoch, seq) WHERE kind IN (1, 27)
