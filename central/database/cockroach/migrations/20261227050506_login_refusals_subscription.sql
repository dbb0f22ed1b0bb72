CREATE INDEX IF NOT EXISTS login_refusals_subscription ON login_refusals (subscription, day)
