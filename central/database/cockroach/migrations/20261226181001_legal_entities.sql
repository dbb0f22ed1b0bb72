-- The companies that issue documents. There are few, and they are read whole: details is entities.Entity.
CREATE TABLE IF NOT EXISTS legal_entities (
	id TEXT NOT NULL PRIMARY KEY,
	details JSONB NOT NULL
)
