CREATE INDEX IF NOT EXISTS nat_events_private ON nat_events (private, at)
