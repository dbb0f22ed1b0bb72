-- What a subscription was served by, and until when: who had which minimum. Few orders are so.
CREATE INDEX IF NOT EXISTS orders_changes ON orders (subscription, done_at) WHERE action IN ('change_offering', 'terminate') AND status = 'executed'
