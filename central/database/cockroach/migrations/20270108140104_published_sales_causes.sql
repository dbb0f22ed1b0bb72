-- Why each sales order was placed.
CREATE OR REPLACE VIEW published.sales_causes AS SELECT id, cause FROM sales_orders
