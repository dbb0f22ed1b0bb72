-- The gateway's sealed token for the card that pays an account's invoices.
CREATE TABLE IF NOT EXISTS card_tokens (
	account TEXT PRIMARY KEY,
	gateway TEXT NOT NULL,
	sealed BYTEA NOT NULL,
	saved_at TIMESTAMPTZ NOT NULL
)
