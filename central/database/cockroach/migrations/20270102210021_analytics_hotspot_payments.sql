CREATE OR REPLACE VIEW analytics.hotspot_payments AS
SELECT day, region, method, currency, (gross::DECIMAL * 0.000001)::DECIMAL(24, 6) AS amount
FROM published.hotspot_payments
