-- How far revenue assurance has checked. value is JSON.
CREATE TABLE IF NOT EXISTS assurance_state (
	name TEXT PRIMARY KEY,
	value TEXT NOT NULL
)
