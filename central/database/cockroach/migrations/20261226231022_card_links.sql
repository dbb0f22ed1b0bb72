-- Requests for a card payment: payment links, and automatic charges of saved cards.
CREATE TABLE IF NOT EXISTS card_links (
	id TEXT PRIMARY KEY,
	gateway TEXT NOT NULL,
	account TEXT NOT NULL,
	invoice TEXT NOT NULL,
	invoice_number TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	save_card BOOL NOT NULL,
	automatic BOOL NOT NULL,
	state TEXT NOT NULL,
	reason TEXT NOT NULL DEFAULT '',
	created_at TIMESTAMPTZ NOT NULL,
	checkout_url TEXT NOT NULL DEFAULT '',
	opened_at TIMESTAMPTZ NOT NULL
)
