-- The end of the last day of service, if that was before the day of the request.
ALTER TABLE terminations ADD COLUMN IF NOT EXISTS as_of TIMESTAMPTZ
