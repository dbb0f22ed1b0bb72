CREATE INDEX IF NOT EXISTS jobs_due ON jobs (kind, run_at) WHERE finished_at IS NULL
