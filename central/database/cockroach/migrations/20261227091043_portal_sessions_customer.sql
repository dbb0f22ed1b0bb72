CREATE INDEX IF NOT EXISTS portal_sessions_customer ON portal_sessions (customer)
