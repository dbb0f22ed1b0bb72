-- When the journal's transaction began, by the database's clock. It is NULL in journals from before this column.
ALTER TABLE journals ADD COLUMN IF NOT EXISTS stored_at TIMESTAMPTZ
