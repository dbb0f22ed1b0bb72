-- The messages that overtake mass mailings.
CREATE INDEX IF NOT EXISTS notifications_personal ON notifications (channel, priority, due_at)
	WHERE state = 'queued' AND priority <= 1 AND topic NOT IN ('invoice.issued', 'price.changed')
