-- One row for each journal of hotspot cards. gross includes tax. A reversal has negative numbers.
CREATE TABLE IF NOT EXISTS hotspot_entries (
	region TEXT NOT NULL,
	day DATE NOT NULL,
	id TEXT NOT NULL,
	batch INT8 NOT NULL,
	kind TEXT NOT NULL,
	method TEXT NOT NULL,
	entity TEXT NOT NULL,
	category TEXT NOT NULL,
	rate INT8 NOT NULL,
	currency TEXT NOT NULL,
	gross INT8 NOT NULL,
	tax INT8 NOT NULL,
	PRIMARY KEY (region, day, id)
)
