CREATE OR REPLACE VIEW published.promotion_sales AS
SELECT id, promotion
FROM promotion_sales
