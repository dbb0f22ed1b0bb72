-- Since when a subscription is barred: what a new epoch begins with. Few orders are so.
CREATE INDEX IF NOT EXISTS orders_bars ON orders (subscription, done_at) WHERE action IN ('bar', 'unbar') AND status = 'executed'
