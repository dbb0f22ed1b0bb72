-- The id of the key that sealed the password. An index on the expression itself would not do:
-- CockroachDB finds rows by one, and sorts all of them.
ALTER TABLE subscriptions ADD COLUMN IF NOT EXISTS key_id BYTEA GENERATED ALWAYS AS (substring(password, 2, 4)) STORED
