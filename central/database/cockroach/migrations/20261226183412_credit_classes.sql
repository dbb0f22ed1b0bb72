-- Credit classes that staff have created or changed; the built-in ones need no row. Amounts are in micro-units.
CREATE TABLE IF NOT EXISTS credit_classes (
	id TEXT NOT NULL PRIMARY KEY,
	name TEXT NOT NULL,
	currency TEXT NOT NULL,
	credit_limit INT8 NOT NULL,
	promise_amount INT8 NOT NULL,
	promise_days INT8 NOT NULL,
	promise_interval_days INT8 NOT NULL
)
