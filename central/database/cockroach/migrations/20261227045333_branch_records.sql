-- Rows of an old billing system that move no money in Meridian: its invoices and credit notes, and the payments and
-- charges that a wave has listed instead of booking them.
CREATE TABLE IF NOT EXISTS branch_records (
	account TEXT NOT NULL,
	side TEXT NOT NULL,
	source_id TEXT NOT NULL,
	source TEXT NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	amount INT8 NOT NULL,
	number TEXT NOT NULL,
	unpaid INT8 NOT NULL,
	due TIMESTAMPTZ,
	PRIMARY KEY (account, side, source_id)
)
