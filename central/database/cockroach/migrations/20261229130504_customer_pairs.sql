-- Two customers who may be one person, the lower id first. different is set once staff have said that they are not.
CREATE TABLE IF NOT EXISTS customer_pairs (
	customer TEXT NOT NULL,
	other TEXT NOT NULL,
	different BOOL NOT NULL,
	PRIMARY KEY (customer, other)
)
