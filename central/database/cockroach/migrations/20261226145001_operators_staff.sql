-- Earlier releases read role and token_hash only. For a user whom they must not admit, token_hash holds a value that
-- no token has, and staff_role, regions and staff_token_hash hold the truth.
ALTER TABLE operators
	ADD COLUMN IF NOT EXISTS staff_role TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS regions TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS staff_token_hash BYTEA,
	ADD COLUMN IF NOT EXISTS name TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS email TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS language TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS zone TEXT NOT NULL DEFAULT ''
