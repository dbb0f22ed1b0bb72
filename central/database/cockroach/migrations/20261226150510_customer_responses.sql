-- The idempotency records whose responses describe a customer, so that erasure can find them.
CREATE TABLE IF NOT EXISTS customer_responses (
	customer TEXT NOT NULL,
	operator TEXT NOT NULL,
	key TEXT NOT NULL,
	PRIMARY KEY (customer, operator, key)
)
