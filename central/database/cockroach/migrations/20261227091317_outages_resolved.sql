CREATE INDEX IF NOT EXISTS outages_resolved ON outages (resolved_at)
