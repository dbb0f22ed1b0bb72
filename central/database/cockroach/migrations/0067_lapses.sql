-- What of an account's allowances lapsed at the centre, as its statement tells it.
CREATE TABLE IF NOT EXISTS lapses (
	account TEXT NOT NULL,
	at_us INT8 NOT NULL,
	source TEXT NOT NULL,
	unit TEXT NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (account, at_us, source)
)
