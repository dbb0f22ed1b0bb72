-- Self-care lists and counts a subscription's newest orders.
CREATE INDEX IF NOT EXISTS orders_self_care ON orders (subscription, placed_at) WHERE action IN ('change_offering', 'buy', 'pause')
