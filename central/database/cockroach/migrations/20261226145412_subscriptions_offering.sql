CREATE INDEX IF NOT EXISTS subscriptions_offering ON subscriptions (offering, home, id) WHERE NOT terminated
