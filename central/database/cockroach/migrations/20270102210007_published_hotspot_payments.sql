CREATE OR REPLACE VIEW published.hotspot_payments AS
SELECT day, region, method, currency, gross
FROM hotspot_entries WHERE kind IN ('hotspot_sale', 'hotspot_payment') AND method <> 'unpaid'
