CREATE INDEX IF NOT EXISTS terminations_open ON terminations (account, next_at) WHERE next_at IS NOT NULL
