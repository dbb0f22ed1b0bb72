-- owner and users are ids of staff users. query is JSON. next_at is NULL without a schedule.
CREATE TABLE IF NOT EXISTS saved_reports (
	id TEXT NOT NULL PRIMARY KEY,
	owner TEXT NOT NULL,
	title TEXT NOT NULL,
	report TEXT NOT NULL,
	query TEXT NOT NULL,
	users TEXT[] NOT NULL,
	schedule TEXT NOT NULL,
	format TEXT NOT NULL,
	next_at TIMESTAMPTZ,
	sent_at TIMESTAMPTZ,
	problem TEXT NOT NULL DEFAULT ''
)
