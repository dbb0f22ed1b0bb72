-- The confirmed sales orders that wait for their date. An imposed one gives way to any other change of its service.
CREATE OR REPLACE VIEW published.scheduled_changes AS
SELECT o.id, h.value AS subscription, o.process, o.offering, o.created_at, o.scheduled_at, h.kind = 'imposed' AS imposed,
	coalesce(p.promotion, '') AS promotion
FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
LEFT JOIN published.promotion_sales AS p ON p.id = o.id
WHERE h.kind IN ('subscription', 'imposed') AND o.state = 'open' AND o.scheduled_at IS NOT NULL
