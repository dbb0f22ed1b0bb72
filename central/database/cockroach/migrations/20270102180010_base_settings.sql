-- The settings of the customer base, as one JSON document.
CREATE TABLE IF NOT EXISTS base_settings (
	id TEXT PRIMARY KEY,
	body TEXT NOT NULL
)
