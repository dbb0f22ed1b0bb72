-- The days (UTC) of each ledger whose NAS totals have been reconciled. gaps has the bytes of each NAS that differs.
CREATE TABLE IF NOT EXISTS assurance_days (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	day DATE NOT NULL,
	gaps JSONB NOT NULL,
	PRIMARY KEY (region, epoch, day)
)
