CREATE INDEX IF NOT EXISTS tickets_check ON tickets (state, check_at)
