-- What a region's next epoch takes over. Few orders are open at a time.
CREATE INDEX IF NOT EXISTS orders_open ON orders (subscription) WHERE status = 'open'
