CREATE INDEX IF NOT EXISTS tickets_updated ON tickets (state, updated_at, id)
