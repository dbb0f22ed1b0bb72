-- When an account's unpaid spells are next derived, in Unix microseconds.
CREATE TABLE IF NOT EXISTS unpaid_reviews (
	account TEXT NOT NULL PRIMARY KEY,
	due_at INT8 NOT NULL
)
