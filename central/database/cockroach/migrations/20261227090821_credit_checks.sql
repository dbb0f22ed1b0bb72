-- Credit checks. seq counts a customer's checks. account is the one that was given the class.
CREATE TABLE IF NOT EXISTS credit_checks (
	id TEXT NOT NULL PRIMARY KEY,
	customer TEXT NOT NULL,
	seq INT8 NOT NULL,
	sales_order TEXT NOT NULL,
	state TEXT NOT NULL,
	class TEXT NOT NULL,
	source TEXT NOT NULL,
	rule TEXT NOT NULL,
	problem TEXT NOT NULL,
	account TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	decided_by TEXT NOT NULL
)
