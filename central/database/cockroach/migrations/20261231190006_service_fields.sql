-- A service's values of the operator's own fields, as JSON. The personal ones are sealed with the data key.
CREATE TABLE IF NOT EXISTS service_fields (
	subscription TEXT PRIMARY KEY,
	plain TEXT NOT NULL,
	sealed BYTEA
)
