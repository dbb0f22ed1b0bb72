-- The confirmed sales orders that wait for their date. An imposed one gives way to any other change of its service.
-- One that spares discounts is refused on its day if it would end a personal discount that its notice did not name.
CREATE OR REPLACE VIEW published.scheduled_changes AS
SELECT o.id, h.value AS subscription, o.process, o.offering, o.created_at, o.scheduled_at, h.kind = 'imposed' AS imposed,
	coalesce(p.promotion, '') AS promotion, (o.move::JSONB ->> 'loses') IS NOT NULL AS spares_discounts
FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
LEFT JOIN published.promotion_sales AS p ON p.id = o.id
WHERE h.kind IN ('subscription', 'imposed') AND o.state = 'open' AND o.scheduled_at IS NOT NULL
