-- How a staff user signs in to the console. password is an argon2id hash, and totp_seed is sealed with the data key.
-- An empty value means that the user has none. totp_step is the newest time step whose code was used.
CREATE TABLE IF NOT EXISTS staff_credentials (
	user_id TEXT NOT NULL PRIMARY KEY,
	password TEXT NOT NULL,
	totp_seed BYTEA,
	totp_step INT8 NOT NULL,
	oidc_subject TEXT NOT NULL
)
