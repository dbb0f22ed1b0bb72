CREATE INDEX IF NOT EXISTS notification_bounces_customer ON notification_bounces (customer)
