-- What a sandbox would have sent. seq orders the items, also while the clock is held. The address and the texts are in
-- sealed.
CREATE TABLE IF NOT EXISTS sandbox_outbox (
	id TEXT NOT NULL PRIMARY KEY,
	seq INT8 NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	kind TEXT NOT NULL,
	customer TEXT NOT NULL,
	topic TEXT NOT NULL,
	sealed BYTEA NOT NULL
)
