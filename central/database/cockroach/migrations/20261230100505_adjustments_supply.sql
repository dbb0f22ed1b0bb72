-- What a charge is for, if the centre has priced a service's usage. due_at is the end of that usage: an invoice up to
-- then takes the charge, although it was booked later.
ALTER TABLE adjustments ADD COLUMN IF NOT EXISTS subscription TEXT NOT NULL DEFAULT '', ADD COLUMN IF NOT EXISTS offering TEXT NOT NULL DEFAULT '',
    ADD COLUMN IF NOT EXISTS first_day DATE, ADD COLUMN IF NOT EXISTS last_day DATE, ADD COLUMN IF NOT EXISTS due_at TIMESTAMPTZ
