CREATE INDEX IF NOT EXISTS sales_orders_customer ON sales_orders (customer, number)
