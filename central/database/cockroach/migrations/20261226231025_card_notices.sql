-- What gateways reported of payments and their reversals. A problem says why a notice is not booked.
CREATE TABLE IF NOT EXISTS card_notices (
	payment TEXT NOT NULL,
	gateway TEXT NOT NULL,
	kind TEXT NOT NULL,
	id TEXT NOT NULL,
	ref TEXT NOT NULL,
	account TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	booked INT8 NOT NULL,
	problem TEXT NOT NULL,
	dismissed BOOL NOT NULL DEFAULT false,
	received_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (payment, gateway, kind, id)
)
