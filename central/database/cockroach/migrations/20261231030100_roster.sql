-- The servers that share the background work. Each renews the lease in its own row.
CREATE TABLE IF NOT EXISTS roster (
	server TEXT NOT NULL PRIMARY KEY,
	has_key BOOL NOT NULL,
	leased_until TIMESTAMPTZ NOT NULL
)
