-- A default covers the servers of earlier releases too.
ALTER TABLE journals ALTER COLUMN stored_at SET DEFAULT now() -- //meridian:wallclock
