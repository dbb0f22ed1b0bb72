CREATE INDEX IF NOT EXISTS late_entries_account ON late_entries (account, settled_at, region, epoch, seq) WHERE settled_at <> 0
