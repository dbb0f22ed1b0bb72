CREATE INDEX IF NOT EXISTS tickets_customer ON tickets (customer, updated_at)
