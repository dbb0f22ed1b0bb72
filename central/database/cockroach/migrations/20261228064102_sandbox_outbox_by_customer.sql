CREATE INDEX IF NOT EXISTS sandbox_outbox_by_customer ON sandbox_outbox (customer, seq)
