-- An account's credit class and its latest promised payment. An account without a row has the standard class.
CREATE TABLE IF NOT EXISTS account_credit (
	account TEXT NOT NULL PRIMARY KEY,
	class TEXT NOT NULL,
	promise TEXT NOT NULL DEFAULT '',
	promised_at TIMESTAMPTZ,
	promised_until TIMESTAMPTZ
)
