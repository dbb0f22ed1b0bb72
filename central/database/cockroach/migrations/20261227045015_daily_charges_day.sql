-- A report reads only the days of its period.
CREATE INDEX IF NOT EXISTS daily_charges_day ON daily_charges (day)
