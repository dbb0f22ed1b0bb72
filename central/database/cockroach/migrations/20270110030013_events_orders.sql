CREATE INDEX IF NOT EXISTS events_orders ON events (customer, at, id)
	WHERE kind IN ('order.placed', 'sales_order.created', 'sales_order.cancelled')
