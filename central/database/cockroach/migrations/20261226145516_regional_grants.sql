-- What each region was last sent about a staff user's API token or regional credential. body is that feed row, and
-- version its version. Rows are never deleted, because a version must not be used twice.
CREATE TABLE IF NOT EXISTS regional_grants (
	user_id TEXT NOT NULL,
	region TEXT NOT NULL,
	kind TEXT NOT NULL,
	secret_hash BYTEA,
	issued_at TIMESTAMPTZ,
	expires_at TIMESTAMPTZ,
	body BYTEA NOT NULL,
	version INT8 NOT NULL,
	PRIMARY KEY (user_id, region, kind)
)
