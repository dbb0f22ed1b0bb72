-- Disputes of invoice lines. credited_before is what notes had credited of the line when the dispute began.
CREATE TABLE IF NOT EXISTS ticket_disputes (
	ticket TEXT NOT NULL PRIMARY KEY,
	invoice TEXT NOT NULL,
	line INT8 NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	state TEXT NOT NULL,
	hold_id TEXT NOT NULL DEFAULT '',
	credited_before INT8 NOT NULL DEFAULT 0,
	credited INT8 NOT NULL DEFAULT 0,
	credit_note TEXT NOT NULL DEFAULT '',
	created_at TIMESTAMPTZ NOT NULL
)
