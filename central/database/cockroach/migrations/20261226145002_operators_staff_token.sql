CREATE UNIQUE INDEX IF NOT EXISTS operators_staff_token ON operators (staff_token_hash)
