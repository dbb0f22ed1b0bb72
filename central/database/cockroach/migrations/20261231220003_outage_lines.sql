-- The services that an outage affects. lost has the times without service, and told the last message that was sent.
CREATE TABLE IF NOT EXISTS outage_lines (
	outage TEXT NOT NULL,
	subscription TEXT NOT NULL,
	account TEXT NOT NULL,
	region TEXT NOT NULL,
	nas TEXT NOT NULL,
	state TEXT NOT NULL,
	lost JSONB NOT NULL,
	lost_seconds INT8 NOT NULL,
	told INT8 NOT NULL DEFAULT 0,
	credited BOOL NOT NULL DEFAULT false,
	PRIMARY KEY (outage, subscription)
)
