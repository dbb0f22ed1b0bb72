-- The outage's time less that in which the line was stopped anyway.
ALTER TABLE outage_lines ADD COLUMN IF NOT EXISTS declared JSONB NOT NULL DEFAULT '[]'
