-- Payments without a channel's id that look like an earlier one, until a person has checked them.
CREATE TABLE IF NOT EXISTS payment_duplicates (
	payment TEXT NOT NULL PRIMARY KEY,
	earlier TEXT NOT NULL
)
