-- By how many seconds the region's open daily records begin before the watermark.
ALTER TABLE projection_cursors ADD COLUMN IF NOT EXISTS daily_lag INT8 NOT NULL DEFAULT 0
