-- What the reports need to know about services of an old system. One that ended there has ended, and monthly is its
-- price with tax. One that moved has a row only if it had a discount, which takes discount off price.
CREATE TABLE IF NOT EXISTS branch_services (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	offering TEXT NOT NULL,
	add_on BOOL NOT NULL,
	began TIMESTAMPTZ,
	ended TIMESTAMPTZ,
	monthly INT8 NOT NULL,
	price INT8 NOT NULL,
	discount INT8 NOT NULL,
	PRIMARY KEY (account, subscription)
)
