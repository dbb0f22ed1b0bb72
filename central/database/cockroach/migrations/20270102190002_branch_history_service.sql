-- The service of a charge, and the end of the time that a fee paid for. Releases up to 0.4.0 leave subscription NULL.
ALTER TABLE branch_history ADD COLUMN IF NOT EXISTS subscription TEXT, ADD COLUMN IF NOT EXISTS covers_until TIMESTAMPTZ
