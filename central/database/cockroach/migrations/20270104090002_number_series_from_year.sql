-- The first such year, or 0 for any.
ALTER TABLE number_series ADD COLUMN IF NOT EXISTS from_year INT8 NOT NULL DEFAULT 0
