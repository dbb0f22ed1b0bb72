-- A copy of each region's key files, sealed with the data key, from which a server gets those that it lacks.
CREATE TABLE IF NOT EXISTS region_keys (
	region TEXT NOT NULL PRIMARY KEY,
	sealed BYTEA NOT NULL
)
