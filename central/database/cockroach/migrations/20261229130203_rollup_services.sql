-- Each plan that an account has had, as the roll-up knows it. Times are Unix microseconds, at the start of their day.
-- crowded is until when the customer had more than one row, or 0 if this is the only one.
CREATE TABLE IF NOT EXISTS rollup_services (
	account TEXT NOT NULL,
	n INT8 NOT NULL,
	edition INT8 NOT NULL,
	customer TEXT NOT NULL,
	crowded INT8 NOT NULL,
	home TEXT NOT NULL,
	branch TEXT NOT NULL,
	currency TEXT NOT NULL,
	offering TEXT NOT NULL,
	taken INT8 NOT NULL,
	began INT8 NOT NULL,
	ended INT8 NOT NULL,
	imported BOOL NOT NULL,
	PRIMARY KEY (account, n)
)
