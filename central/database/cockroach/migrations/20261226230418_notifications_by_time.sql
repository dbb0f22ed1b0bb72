CREATE INDEX IF NOT EXISTS notifications_by_time ON notifications (created_at)
