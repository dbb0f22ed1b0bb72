CREATE OR REPLACE VIEW published.orders AS
SELECT id, subscription, account, region, action, body, status, detail, placed_at, done_at
FROM orders
