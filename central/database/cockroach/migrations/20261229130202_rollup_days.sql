-- The rows of the daily roll-ups. cells has a row's labels and then its sums.
CREATE TABLE IF NOT EXISTS rollup_days (
	name TEXT NOT NULL,
	day DATE NOT NULL,
	n INT8 NOT NULL,
	cells TEXT[] NOT NULL,
	PRIMARY KEY (name, day, n)
)
