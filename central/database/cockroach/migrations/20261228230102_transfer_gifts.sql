-- The part of a transfer that its sender could not have had paid out, in micro-units. key is that of the recipient's payment.
CREATE TABLE IF NOT EXISTS transfer_gifts (
	key TEXT NOT NULL PRIMARY KEY,
	sender TEXT NOT NULL,
	amount INT8 NOT NULL
)
