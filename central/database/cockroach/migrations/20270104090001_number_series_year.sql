-- The last year of the documents that this counter numbers, or 0 if it runs on from year to year.
ALTER TABLE number_series ADD COLUMN IF NOT EXISTS year INT8 NOT NULL DEFAULT 0
