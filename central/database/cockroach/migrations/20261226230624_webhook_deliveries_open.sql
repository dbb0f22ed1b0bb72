CREATE INDEX IF NOT EXISTS webhook_deliveries_open ON webhook_deliveries (endpoint, state, next_at) WHERE state <> 'delivered'
