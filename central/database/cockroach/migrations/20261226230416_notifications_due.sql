CREATE INDEX IF NOT EXISTS notifications_due ON notifications (channel, priority, due_at) WHERE state = 'queued'
