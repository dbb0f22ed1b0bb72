CREATE INDEX IF NOT EXISTS value_dates_booked ON value_dates (booked)
