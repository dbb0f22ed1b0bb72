-- scheduled_at is when a confirmed order is carried out. It is NULL before the confirmation and after that time.
ALTER TABLE sales_orders ADD COLUMN IF NOT EXISTS scheduled_at TIMESTAMPTZ
