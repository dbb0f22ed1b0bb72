-- The part of a granted penalty that has been taken off credits for outages.
ALTER TABLE ticket_penalties ADD COLUMN IF NOT EXISTS counted INT8 NOT NULL DEFAULT 0
