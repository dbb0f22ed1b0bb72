CREATE INDEX IF NOT EXISTS leads_state ON leads (state, created_at, id)
