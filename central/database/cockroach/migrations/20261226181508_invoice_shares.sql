-- Each account's part of a document. carry is the charges less the printed lines. open is exact, so it may be less than a cent.
-- debt_change and payments are what changed on the account since its previous invoice. Their sums are where the next one starts.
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
	debt_change INT8 NOT NULL,
	payments INT8 NOT NULL,
	PRIMARY KEY (invoice, account)
)
