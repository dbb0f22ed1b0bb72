CREATE INDEX IF NOT EXISTS sales_orders_queue ON sales_orders (state, region, due_at)
