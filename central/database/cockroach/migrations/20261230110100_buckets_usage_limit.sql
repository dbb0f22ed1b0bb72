-- Of an account's cash bucket: whether its credit limit is on usage only, and the totals of the fees left out of it.
ALTER TABLE buckets ADD COLUMN IF NOT EXISTS usage_only BOOL NOT NULL DEFAULT false,
	ADD COLUMN IF NOT EXISTS fees_uncounted INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS fees_cleared INT8 NOT NULL DEFAULT 0
