-- Closed months (YYYY-MM). Closing a month locks it and all before it.
CREATE TABLE IF NOT EXISTS accounting_periods (
	month TEXT NOT NULL PRIMARY KEY,
	closed_at TIMESTAMPTZ NOT NULL,
	closed_by TEXT NOT NULL
)
