-- A copy of each account's balance, only for sorting lists. An account without a row has none.
CREATE TABLE IF NOT EXISTS balance_order (
	account TEXT NOT NULL,
	currency TEXT NOT NULL,
	balance DECIMAL(38,0) NOT NULL,
	PRIMARY KEY (account, currency)
)
