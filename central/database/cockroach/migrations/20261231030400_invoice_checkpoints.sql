-- The sums of an account's payments and invoice shares before an instant, so that billing reads only the later ones.
CREATE TABLE IF NOT EXISTS invoice_checkpoints (
	account TEXT NOT NULL PRIMARY KEY,
	until TIMESTAMPTZ NOT NULL,
	until_us INT8 NOT NULL,
	previous INT8 NOT NULL,
	payments INT8 NOT NULL,
	carry INT8 NOT NULL
)
