CREATE INDEX IF NOT EXISTS ticket_disputes_invoice ON ticket_disputes (invoice)
