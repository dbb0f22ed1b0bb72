-- signed_at is when the contract began. After staff have moved the service to a higher price, the fee is waived until waived_until.
ALTER TABLE exit_fees ADD COLUMN IF NOT EXISTS signed_at TIMESTAMPTZ, ADD COLUMN IF NOT EXISTS waived_until TIMESTAMPTZ
