CREATE INDEX IF NOT EXISTS sales_orders_scheduled ON sales_orders (state, scheduled_at) WHERE scheduled_at IS NOT NULL
