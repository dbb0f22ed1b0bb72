CREATE INDEX IF NOT EXISTS daily_traffic_day ON daily_traffic (day)
