-- The rows of exit_fees that a service had at its end, for a correction of that end. charge is the adjustment that was
-- booked, or empty.
CREATE TABLE IF NOT EXISTS settled_exit_fees (
	subscription TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	amount INT8 NOT NULL,
	language TEXT NOT NULL,
	free_from TIMESTAMPTZ NOT NULL,
	signed_at TIMESTAMPTZ NOT NULL,
	waived_until TIMESTAMPTZ NOT NULL,
	steps INT8 NOT NULL,
	unit INT8 NOT NULL,
	charge TEXT NOT NULL,
	charged INT8 NOT NULL,
	PRIMARY KEY (subscription, sales_order)
)
