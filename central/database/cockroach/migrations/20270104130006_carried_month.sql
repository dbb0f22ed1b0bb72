-- One row: the close that carried_sums belongs to. The sums have the payments and allocations before until.
CREATE TABLE IF NOT EXISTS carried_month (
	id INT8 NOT NULL PRIMARY KEY,
	edition INT8 NOT NULL,
	month TEXT NOT NULL,
	closed_at TIMESTAMPTZ NOT NULL,
	until TIMESTAMPTZ NOT NULL
)
