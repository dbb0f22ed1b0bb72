CREATE INDEX IF NOT EXISTS subscription_status_check ON subscription_status (region, check_at) WHERE check_at IS NOT NULL
