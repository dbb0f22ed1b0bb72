CREATE INDEX IF NOT EXISTS mailbox_messages_customer ON mailbox_messages (customer)
