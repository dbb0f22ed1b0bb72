-- The references by which a gateway's notices name a link.
CREATE TABLE IF NOT EXISTS card_checkouts (
	ref TEXT NOT NULL,
	gateway TEXT NOT NULL,
	link TEXT NOT NULL,
	PRIMARY KEY (ref, gateway)
)
