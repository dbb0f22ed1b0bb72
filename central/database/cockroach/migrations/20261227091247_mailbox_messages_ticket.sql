CREATE INDEX IF NOT EXISTS mailbox_messages_ticket ON mailbox_messages (ticket)
