-- The fingerprint of the key that this database's secrets are sealed with. The only row has id 1.
CREATE TABLE IF NOT EXISTS data_key (
	id INT8 NOT NULL PRIMARY KEY,
	fingerprint BYTEA NOT NULL
)
