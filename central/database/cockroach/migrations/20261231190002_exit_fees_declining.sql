-- A fee with steps falls to zero in so many months, and is rounded down to unit.
ALTER TABLE exit_fees ADD COLUMN IF NOT EXISTS steps INT8 NOT NULL DEFAULT 0, ADD COLUMN IF NOT EXISTS unit INT8 NOT NULL DEFAULT 1
