CREATE INDEX IF NOT EXISTS mailbox_messages_sender ON mailbox_messages (sender_hash, received_at)
