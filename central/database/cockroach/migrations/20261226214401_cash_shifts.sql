-- A cashier's shift. open_for is the cashier's id until it is closed, so that nobody has two open shifts.
-- drawers has the float, the turnover and the count of each currency. entries is the last number in cash_entries.
CREATE TABLE IF NOT EXISTS cash_shifts (
	number INT8 NOT NULL PRIMARY KEY,
	cashier TEXT NOT NULL,
	cashier_name TEXT NOT NULL,
	regions TEXT[] NOT NULL,
	desk TEXT NOT NULL,
	open_for TEXT UNIQUE,
	opened_at TIMESTAMPTZ NOT NULL,
	closed_at TIMESTAMPTZ,
	closed_by TEXT NOT NULL,
	note TEXT NOT NULL,
	drawers JSONB NOT NULL,
	entries INT8 NOT NULL,
	differs BOOL NOT NULL
)
