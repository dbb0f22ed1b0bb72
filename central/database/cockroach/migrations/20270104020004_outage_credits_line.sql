-- Of an add-on's credit: the line that it needs.
ALTER TABLE outage_credits ADD COLUMN IF NOT EXISTS line TEXT NOT NULL DEFAULT ''
