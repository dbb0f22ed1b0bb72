CREATE OR REPLACE VIEW published.order_regions AS
SELECT customer, region
FROM sales_orders
