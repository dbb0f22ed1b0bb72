CREATE INDEX IF NOT EXISTS promotion_sales_account ON promotion_sales (account)
