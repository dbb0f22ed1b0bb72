-- Each service's personal discounts as a JSON array, for every region that was sent them.
CREATE OR REPLACE VIEW published.service_discounts AS
SELECT key AS subscription, region, value AS discounts
FROM region_settings
WHERE kind = 'discount' AND value <> ''
