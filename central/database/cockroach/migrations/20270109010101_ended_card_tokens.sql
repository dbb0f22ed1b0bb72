-- The token of an account whose last service was terminated, for as long as a correction can undo that. It is apart
-- from card_tokens, all of whose rows are charged.
CREATE TABLE IF NOT EXISTS ended_card_tokens (
	account TEXT PRIMARY KEY,
	gateway TEXT NOT NULL,
	sealed BYTEA NOT NULL,
	saved_at TIMESTAMPTZ NOT NULL,
	top_up_below INT8 NOT NULL,
	top_up_amount INT8 NOT NULL,
	ended_at TIMESTAMPTZ NOT NULL
)
