CREATE INDEX IF NOT EXISTS burst_periods_account ON burst_periods (account, last_day)
