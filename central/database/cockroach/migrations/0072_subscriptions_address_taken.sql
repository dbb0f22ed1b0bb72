-- Few subscriptions have a fixed address.
CREATE INDEX IF NOT EXISTS subscriptions_address ON subscriptions (home, address) WHERE address <> ''
