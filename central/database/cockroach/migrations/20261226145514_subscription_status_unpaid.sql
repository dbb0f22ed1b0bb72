CREATE INDEX IF NOT EXISTS subscription_status_unpaid ON subscription_status (region, subscription) WHERE unpaid
