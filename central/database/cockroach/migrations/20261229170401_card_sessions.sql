-- Checkouts that may still be open at their gateway. session is the gateway's id. A replaced one has a newer checkout.
CREATE TABLE IF NOT EXISTS card_sessions (
	account TEXT NOT NULL,
	ref TEXT NOT NULL,
	gateway TEXT NOT NULL,
	link TEXT NOT NULL,
	session TEXT NOT NULL,
	replaced BOOL NOT NULL DEFAULT false,
	opened_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (account, ref, gateway)
)
