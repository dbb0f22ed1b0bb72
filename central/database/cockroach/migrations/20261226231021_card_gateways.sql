-- Merchant accounts at card gateways. The credentials are sealed.
CREATE TABLE IF NOT EXISTS card_gateways (
	id TEXT PRIMARY KEY,
	kind TEXT NOT NULL,
	name TEXT NOT NULL,
	currency TEXT NOT NULL,
	disabled BOOL NOT NULL,
	sealed BYTEA NOT NULL
)
