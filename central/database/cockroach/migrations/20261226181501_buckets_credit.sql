-- Of an account's cash bucket: its credit limit, its promised payment, and the overrun and unpaid fees to collect.
ALTER TABLE buckets ADD COLUMN IF NOT EXISTS postpaid BOOL NOT NULL DEFAULT false,
	ADD COLUMN IF NOT EXISTS credit_limit INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS promised INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS owed INT8 NOT NULL DEFAULT 0
