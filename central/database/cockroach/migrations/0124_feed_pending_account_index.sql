CREATE INDEX IF NOT EXISTS feed_pending_account ON feed_pending (region, account) WHERE account <> ''
