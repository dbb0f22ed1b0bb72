-- What the servers have prepared for the schema analytics, as JSON by name.
CREATE TABLE IF NOT EXISTS analytics_state (
	name TEXT NOT NULL PRIMARY KEY,
	value TEXT NOT NULL
)
