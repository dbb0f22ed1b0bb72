CREATE INDEX IF NOT EXISTS balance_order_balance ON balance_order (balance, account)
