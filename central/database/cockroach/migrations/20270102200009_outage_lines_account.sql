CREATE INDEX IF NOT EXISTS outage_lines_account ON outage_lines (account)
