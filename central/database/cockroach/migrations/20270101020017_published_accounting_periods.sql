CREATE OR REPLACE VIEW published.accounting_periods AS
SELECT month
FROM accounting_periods
