CREATE OR REPLACE VIEW published.accounting_periods AS
SELECT month, closed_at
FROM accounting_periods
