-- The definitions of the operator's own fields, as one JSON document.
CREATE TABLE IF NOT EXISTS own_fields (
	id TEXT PRIMARY KEY,
	body TEXT NOT NULL
)
