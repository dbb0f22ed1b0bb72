CREATE INDEX IF NOT EXISTS mailbox_messages_outcome ON mailbox_messages (outcome, received_at)
