CREATE INDEX IF NOT EXISTS offline_periods_unfinished ON offline_periods (region) WHERE NOT finished
