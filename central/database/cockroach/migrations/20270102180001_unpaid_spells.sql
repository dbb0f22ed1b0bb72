-- A time in which a service's fee was unpaid, in Unix microseconds. ended is when it was paid again, and left_at when
-- the service came to count as left.
CREATE TABLE IF NOT EXISTS unpaid_spells (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	began INT8 NOT NULL,
	ended INT8,
	left_at INT8,
	PRIMARY KEY (account, subscription, began)
)
