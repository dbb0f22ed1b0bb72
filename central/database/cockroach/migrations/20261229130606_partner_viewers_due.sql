CREATE INDEX IF NOT EXISTS partner_viewers_due ON partner_viewers (platform, next_at) WHERE next_at IS NOT NULL
