CREATE INDEX IF NOT EXISTS daily_charges_paid_until ON daily_charges (subscription, period_end) WHERE kind = 'fee'
