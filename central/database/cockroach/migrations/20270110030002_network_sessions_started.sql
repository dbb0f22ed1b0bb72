CREATE INDEX IF NOT EXISTS network_sessions_started ON network_sessions (started_at)
