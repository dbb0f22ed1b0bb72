-- Payments of which staff have confirmed that they do not repeat a bank transfer.
CREATE TABLE IF NOT EXISTS second_payments (
	payment TEXT NOT NULL PRIMARY KEY
)
