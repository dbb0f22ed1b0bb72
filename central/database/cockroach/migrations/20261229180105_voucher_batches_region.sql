-- The region that alone redeems the batch's vouchers; empty for the centre.
ALTER TABLE voucher_batches ADD COLUMN IF NOT EXISTS region TEXT NOT NULL DEFAULT ''
