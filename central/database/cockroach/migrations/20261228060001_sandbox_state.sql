-- The state of a sandbox, such as its last advance, as JSON documents by name.
CREATE TABLE IF NOT EXISTS sandbox_state (
	name TEXT NOT NULL PRIMARY KEY,
	body JSONB NOT NULL
)
