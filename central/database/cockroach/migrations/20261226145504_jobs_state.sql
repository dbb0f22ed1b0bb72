CREATE INDEX IF NOT EXISTS jobs_state ON jobs (state, created_at, id)
