CREATE INDEX IF NOT EXISTS subscriptions_barred ON subscriptions (account) WHERE barred AND NOT terminated
