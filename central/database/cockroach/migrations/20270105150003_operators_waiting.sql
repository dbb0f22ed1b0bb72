-- After a restore, staff wait at the centre, and in the region that was restored with it.
ALTER TABLE operators
    ADD COLUMN IF NOT EXISTS waiting BOOL NOT NULL DEFAULT false,
    ADD COLUMN IF NOT EXISTS waiting_in TEXT NOT NULL DEFAULT ''
