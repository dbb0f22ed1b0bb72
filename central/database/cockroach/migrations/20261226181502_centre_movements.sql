-- What the centre adds to a cash bucket (positive) or takes from it, other than payments, chargebacks and corrections.
-- The kinds credit_limit and debt_paid leave the account's balance as it is. Append-only.
CREATE TABLE IF NOT EXISTS centre_movements (
	id TEXT NOT NULL PRIMARY KEY,
	key TEXT NOT NULL,
	account TEXT NOT NULL,
	unit TEXT NOT NULL,
	kind TEXT NOT NULL,
	amount INT8 NOT NULL,
	at_us INT8 NOT NULL,
	reason TEXT NOT NULL
)
