-- Nodes that were enrolled by invitation. Rows are kept, so that names are never reused.
CREATE TABLE IF NOT EXISTS region_nodes (
	region TEXT NOT NULL,
	name TEXT NOT NULL,
	raft TEXT NOT NULL,
	forward_address TEXT NOT NULL,
	gossip TEXT NOT NULL,
	api TEXT NOT NULL,
	api_tls BOOL NOT NULL,
	public_key BYTEA NOT NULL,
	founder BOOL NOT NULL,
	replaces TEXT NOT NULL,
	enrolled_at TIMESTAMPTZ NOT NULL,
	renewed_at TIMESTAMPTZ,
	certificate_ends TIMESTAMPTZ NOT NULL,
	replaced_at TIMESTAMPTZ,
	PRIMARY KEY (region, name)
)
