CREATE UNIQUE INDEX IF NOT EXISTS sales_orders_number ON sales_orders (number)
