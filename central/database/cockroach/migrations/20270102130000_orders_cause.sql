-- See package cause. It is empty for an order without one.
ALTER TABLE orders ADD COLUMN IF NOT EXISTS cause TEXT NOT NULL DEFAULT ''
