-- A receipt or its reversal, numbered within the shift whose drawer it changed. seller is the legal entity as printed.
CREATE TABLE IF NOT EXISTS cash_entries (
	payment TEXT NOT NULL,
	reversal BOOL NOT NULL,
	shift INT8 NOT NULL,
	seq INT8 NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	tendered INT8 NOT NULL,
	seller JSONB NOT NULL,
	PRIMARY KEY (payment, reversal),
	UNIQUE (shift, seq)
)
