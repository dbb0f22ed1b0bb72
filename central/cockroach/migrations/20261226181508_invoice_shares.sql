-- Each account's part of a document. carry is the charges less the printed lines. open is exact, so it may be less than a cent.
-- balance and paid_in are the account's debt and all its payments at issue: the next invoice starts from them.
CREATE TABLE IF NOT EXISTS invoice_shares (
	invoice TEXT NOT NULL,
	account TEXT NOT NULL,
	n INT4 NOT NULL,
	name TEXT NOT NULL,
	number TEXT NOT NULL,
	kind TEXT NOT NULL,
	issued_at TIMESTAMPTZ,
	total INT8 NOT NULL,
	added_tax INT8 NOT NULL,
	carry INT8 NOT NULL,
	open INT8 NOT NULL,
	balance INT8 NOT NULL,
	paid_in INT8 NOT NULL,
	PRIMARY KEY (invoice, account)
)
