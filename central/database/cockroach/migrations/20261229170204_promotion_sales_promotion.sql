CREATE INDEX IF NOT EXISTS promotion_sales_promotion ON promotion_sales (promotion, currency)
