CREATE INDEX IF NOT EXISTS late_entries_waiting ON late_entries (region, epoch, account, seq) WHERE settled_at = 0 AND account <> ''
