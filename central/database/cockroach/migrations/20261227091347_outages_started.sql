CREATE INDEX IF NOT EXISTS outages_started ON outages (started_at, id)
