CREATE INDEX IF NOT EXISTS sandbox_outbox_by_seq ON sandbox_outbox (seq, id)
