-- A customer's town and tags in clear text, as far as the operator has switched them on for analysis.
CREATE TABLE IF NOT EXISTS customer_labels (
	customer TEXT NOT NULL PRIMARY KEY,
	town TEXT,
	tags TEXT
)
