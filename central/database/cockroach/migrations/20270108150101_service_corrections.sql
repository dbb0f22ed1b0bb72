-- Corrected mistakes. successor has taken the subscription's place, and termination takes a sale back; either may be
-- empty. settlement is the JSON of what is to be credited and charged, and settled_at is set once that is booked.
CREATE TABLE IF NOT EXISTS service_corrections (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	id TEXT NOT NULL,
	mistake TEXT NOT NULL,
	successor TEXT NOT NULL,
	termination TEXT NOT NULL,
	settlement TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL,
	settled_at TIMESTAMPTZ,
	PRIMARY KEY (account, subscription, id)
)
