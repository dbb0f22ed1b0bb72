CREATE INDEX IF NOT EXISTS daily_charges_refunds ON daily_charges (account) WHERE kind IN ('fee_refund', 'correction')
