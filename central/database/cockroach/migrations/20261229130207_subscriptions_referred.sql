CREATE INDEX IF NOT EXISTS subscriptions_referred ON subscriptions (account) WHERE referred_by <> ''
