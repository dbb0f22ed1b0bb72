-- The least and the most seconds by which first_seen and last_seen are ahead of the true time.
ALTER TABLE session_addresses
    ADD COLUMN IF NOT EXISTS clock_least INT8 NOT NULL DEFAULT 0,
    ADD COLUMN IF NOT EXISTS clock_most INT8 NOT NULL DEFAULT 0,
    ADD COLUMN IF NOT EXISTS clock_unknown BOOL NOT NULL DEFAULT false
