CREATE INDEX IF NOT EXISTS subscriptions_terminated ON subscriptions (offering, account) WHERE terminated
