CREATE INDEX IF NOT EXISTS notification_recipients_links ON notification_recipients (link_expires) WHERE link_expires IS NOT NULL
