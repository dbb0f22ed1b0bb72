-- Counters of failed sign-ins, bad tokens and disclosed customers, shared by all servers. A row is void after ends_at.
CREATE TABLE IF NOT EXISTS throttles (
	id BYTEA NOT NULL PRIMARY KEY,
	used INT8 NOT NULL,
	ends_at TIMESTAMPTZ NOT NULL
)
