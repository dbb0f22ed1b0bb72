-- Logos by the SHA-256 of their bytes. A row never changes, because issued documents refer to it.
CREATE TABLE IF NOT EXISTS entity_logos (
	id TEXT NOT NULL PRIMARY KEY,
	content_type TEXT NOT NULL,
	data BYTEA NOT NULL
)
