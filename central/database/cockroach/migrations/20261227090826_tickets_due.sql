CREATE INDEX IF NOT EXISTS tickets_due ON tickets (state, due_at, id)
