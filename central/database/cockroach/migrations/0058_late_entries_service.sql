CREATE INDEX IF NOT EXISTS late_entries_service ON late_entries (subscription, region, epoch, seq) WHERE kind IN (4, 14, 18, 19, 20)
