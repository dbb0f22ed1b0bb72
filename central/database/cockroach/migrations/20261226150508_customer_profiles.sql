-- A customer has a row once any detail is set. personal is sealed with the key in wrapped_key.
CREATE TABLE IF NOT EXISTS customer_profiles (
	customer TEXT NOT NULL PRIMARY KEY,
	parent TEXT NOT NULL,
	details TEXT NOT NULL,
	wrapped_key BYTEA,
	personal BYTEA
)
