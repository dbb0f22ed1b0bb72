-- The promotions that were ended early.
CREATE TABLE IF NOT EXISTS promotion_ends (
	promotion TEXT NOT NULL PRIMARY KEY,
	at_us INT8 NOT NULL
)
