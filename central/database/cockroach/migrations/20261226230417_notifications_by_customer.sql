CREATE INDEX IF NOT EXISTS notifications_by_customer ON notifications (customer, created_at)
