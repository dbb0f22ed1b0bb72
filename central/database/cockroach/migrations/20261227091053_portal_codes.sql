-- A customer's latest one-time code for each purpose, as a keyed hash. claim names the request that is using it.
CREATE TABLE IF NOT EXISTS portal_codes (
	customer TEXT NOT NULL,
	purpose TEXT NOT NULL,
	hash BYTEA NOT NULL,
	tries INT8 NOT NULL,
	claim TEXT NOT NULL,
	ends_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (customer, purpose)
)
