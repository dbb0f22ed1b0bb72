CREATE INDEX IF NOT EXISTS session_addresses_seen ON session_addresses (last_seen)
