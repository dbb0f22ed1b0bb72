-- Rates of tax codes, each from a day of an offering's zone on. Append-only: of several that
-- begin on one day the newest holds.
CREATE TABLE IF NOT EXISTS tax_rates (
	code TEXT NOT NULL,
	from_day INT4 NOT NULL,
	set_us INT8 NOT NULL,
	percent INT8 NOT NULL,
	operator TEXT NOT NULL,
	PRIMARY KEY (code, from_day, set_us)
)
