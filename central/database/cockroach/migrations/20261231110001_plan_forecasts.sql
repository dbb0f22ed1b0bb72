-- A retirement of plans, or a question about a price. terms is JSON. run counts how often it was forecast.
CREATE TABLE IF NOT EXISTS plan_forecasts (
	id TEXT NOT NULL PRIMARY KEY,
	number INT8 NOT NULL UNIQUE,
	kind TEXT NOT NULL,
	terms TEXT NOT NULL,
	currency TEXT NOT NULL,
	run INT8 NOT NULL,
	ready BOOL NOT NULL,
	job TEXT NOT NULL,
	waves TEXT[] NOT NULL,
	created_by TEXT NOT NULL,
	forecast_at TIMESTAMPTZ NOT NULL
)
