-- What price components have charged, by day of the offering's zone; day 0 is the sum of
-- all days. Region '' is the centre's corrections.
CREATE TABLE IF NOT EXISTS revenue (
	region TEXT NOT NULL,
	offering TEXT NOT NULL,
	version INT8 NOT NULL,
	component TEXT NOT NULL,
	unit TEXT NOT NULL,
	day INT4 NOT NULL,
	amount DECIMAL(38,0) NOT NULL,
	PRIMARY KEY (region, offering, version, component, unit, day)
)
