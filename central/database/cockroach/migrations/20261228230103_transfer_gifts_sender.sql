CREATE INDEX IF NOT EXISTS transfer_gifts_sender ON transfer_gifts (sender)
