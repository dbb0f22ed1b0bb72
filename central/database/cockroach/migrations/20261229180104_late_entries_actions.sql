-- Late actions without an account, which are never settled.
CREATE INDEX IF NOT EXISTS late_entries_actions ON late_entries (projected, region, epoch, seq) WHERE kind = 29 AND account = ''
