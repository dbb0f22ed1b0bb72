CREATE INDEX IF NOT EXISTS subscriptions_key ON subscriptions (home, key_id)
