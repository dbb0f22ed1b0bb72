CREATE INDEX IF NOT EXISTS orders_pauses ON orders (subscription, placed_at) WHERE action IN ('pause', 'resume')
