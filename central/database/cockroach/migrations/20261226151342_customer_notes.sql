-- What staff wrote about a customer, sealed with the customer's key. The event with the same id has its time and author.
CREATE TABLE IF NOT EXISTS customer_notes (
	customer TEXT NOT NULL,
	id TEXT NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (customer, id)
)
