-- Deferred revenue reads the recent fees, and the refunds. An index on period_end would slow every update of usage.
CREATE INDEX IF NOT EXISTS daily_charges_fees ON daily_charges (kind, day) WHERE kind IN ('fee', 'fee_refund')
