CREATE INDEX IF NOT EXISTS network_sessions_mac ON network_sessions (mac, started_at) WHERE mac <> ''
