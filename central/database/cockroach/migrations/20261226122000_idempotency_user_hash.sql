-- The request's hash under the audit key, which outlives the user's token. NULL or zeros if the server had no key.
ALTER TABLE idempotency ADD COLUMN IF NOT EXISTS user_hash BYTEA
