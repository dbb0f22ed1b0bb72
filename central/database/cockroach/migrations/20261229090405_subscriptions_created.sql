CREATE INDEX IF NOT EXISTS subscriptions_created ON subscriptions (created_at, id)
