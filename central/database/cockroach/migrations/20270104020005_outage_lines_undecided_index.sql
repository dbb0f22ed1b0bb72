CREATE INDEX IF NOT EXISTS outage_lines_undecided ON outage_lines (outage) WHERE undecided
