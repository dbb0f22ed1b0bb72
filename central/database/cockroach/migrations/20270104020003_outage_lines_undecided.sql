-- The last compensation has skipped the line, because its next report was still to come.
ALTER TABLE outage_lines ADD COLUMN IF NOT EXISTS undecided BOOL NOT NULL DEFAULT false
