-- True once an admin's login has been reused for another role. The single-admin waiver counts these too.
ALTER TABLE operators ADD COLUMN IF NOT EXISTS was_admin BOOL NOT NULL DEFAULT false
