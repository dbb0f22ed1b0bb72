CREATE INDEX IF NOT EXISTS exit_fees_ended ON exit_fees (subscription, ended_at) WHERE ended_at IS NOT NULL
