-- What promotions cost, in micro-units of the account's currency. offering is empty where the ledger names none.
CREATE TABLE IF NOT EXISTS daily_promotions (
	account TEXT NOT NULL,
	day DATE NOT NULL,
	subscription TEXT NOT NULL,
	offering TEXT NOT NULL,
	promotion TEXT NOT NULL,
	discount INT8 NOT NULL,
	bonus INT8 NOT NULL,
	PRIMARY KEY (account, day, subscription, offering, promotion)
)
