-- The last comparison of each flow exporter's flows with its RADIUS accounting.
CREATE TABLE IF NOT EXISTS assurance_flows (
	region TEXT NOT NULL,
	nas TEXT NOT NULL,
	totals JSONB NOT NULL,
	PRIMARY KEY (region, nas)
)
