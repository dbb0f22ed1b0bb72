-- What passes a change on a slow line (feed.Class). It is computed, since servers of the build
-- before write changes beside this one's: they know the bulk by its rank, and no accounts.
ALTER TABLE feed_pending ADD COLUMN IF NOT EXISTS class INT2 GENERATED ALWAYS AS ((CASE WHEN rank >= 50 THEN 2 WHEN account <> '' THEN 1 ELSE 0 END)::INT2) STORED
