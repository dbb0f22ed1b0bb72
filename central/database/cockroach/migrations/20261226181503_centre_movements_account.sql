CREATE INDEX IF NOT EXISTS centre_movements_account ON centre_movements (account, at_us, id)
