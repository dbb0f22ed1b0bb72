-- The manual charges and credits. amount is in micro-units.
CREATE OR REPLACE VIEW published.manual_amounts AS
SELECT account, id, kind, amount, currency, tax_code, created_at, invoice, subscription, offering, last_day
FROM adjustments WHERE kind <> 'write_off'
