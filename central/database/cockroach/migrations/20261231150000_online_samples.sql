-- How many sessions a region had open: the last sample of each five minutes, for a day.
CREATE TABLE IF NOT EXISTS online_samples (
	region TEXT NOT NULL,
	slot TIMESTAMPTZ NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	sessions INT8 NOT NULL,
	PRIMARY KEY (region, slot)
)
