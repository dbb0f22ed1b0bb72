-- What an account sent others in a day. Few orders are transfers.
CREATE INDEX IF NOT EXISTS orders_transfers ON orders (account, placed_at) WHERE action = 'transfer'
