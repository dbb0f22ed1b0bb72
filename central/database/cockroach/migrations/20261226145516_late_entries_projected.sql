-- The generation of the projections that has taken the row in; 0 = none.
ALTER TABLE late_entries ADD COLUMN IF NOT EXISTS projected INT8 NOT NULL DEFAULT 0
