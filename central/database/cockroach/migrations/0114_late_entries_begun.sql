CREATE INDEX IF NOT EXISTS late_entries_begun ON late_entries (subscription, region, epoch, seq) WHERE kind = 28
