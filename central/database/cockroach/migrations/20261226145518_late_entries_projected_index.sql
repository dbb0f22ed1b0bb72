CREATE INDEX IF NOT EXISTS late_entries_projected ON late_entries (projected, region, epoch, seq) WHERE settled_at <> 0
