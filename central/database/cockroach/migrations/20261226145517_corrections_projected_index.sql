CREATE INDEX IF NOT EXISTS corrections_projected ON corrections (projected, account)
