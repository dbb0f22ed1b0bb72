-- scope and services say what failed. message counts the messages to its customers.
-- planned_until is the end of planned work as it was announced before its start.
-- survey is the job that lists and measures its lines.
ALTER TABLE outages ADD COLUMN IF NOT EXISTS scope JSONB, ADD COLUMN IF NOT EXISTS services TEXT[],
	ADD COLUMN IF NOT EXISTS planned_until TIMESTAMPTZ, ADD COLUMN IF NOT EXISTS message INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS survey TEXT NOT NULL DEFAULT '', ADD COLUMN IF NOT EXISTS survey_state TEXT NOT NULL DEFAULT 'none',
	ADD COLUMN IF NOT EXISTS waits_for TEXT[], ADD COLUMN IF NOT EXISTS measured_at TIMESTAMPTZ
