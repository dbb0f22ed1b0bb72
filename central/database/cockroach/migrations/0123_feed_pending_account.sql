-- Of changes that others pass and that are money of an account: that account.
ALTER TABLE feed_pending ADD COLUMN IF NOT EXISTS account TEXT NOT NULL DEFAULT ''
