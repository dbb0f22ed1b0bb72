-- Makes a reversal unique by the id that its channel gave it. Payments are unique by payments.key.
CREATE TABLE IF NOT EXISTS channel_reversals (
	id TEXT NOT NULL,
	channel TEXT NOT NULL,
	payment TEXT NOT NULL,
	claim TEXT NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (id, channel)
)
