-- The browsers and apps in which a customer has signed in.
CREATE TABLE IF NOT EXISTS portal_devices (
	token_hash BYTEA NOT NULL,
	customer TEXT NOT NULL,
	ends_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (token_hash, customer)
)
