CREATE INDEX IF NOT EXISTS network_sessions_seen ON network_sessions (last_seen)
