-- An address or prefix that a session gained or lost at some time between two accounting requests.
CREATE TABLE IF NOT EXISTS address_changes (
	network TEXT NOT NULL,
	started_at TIMESTAMPTZ NOT NULL,
	subscription TEXT NOT NULL,
	region TEXT NOT NULL,
	nas TEXT NOT NULL,
	session_id TEXT NOT NULL,
	record INT8 NOT NULL,
	gained BOOL NOT NULL,
	from_at TIMESTAMPTZ NOT NULL,
	to_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (network, started_at, subscription, region, nas, session_id, record)
)
