-- The ticket that a repair visit is for.
ALTER TABLE sales_orders ADD COLUMN IF NOT EXISTS ticket TEXT NOT NULL DEFAULT ''
