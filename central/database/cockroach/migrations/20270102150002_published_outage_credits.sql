CREATE OR REPLACE VIEW published.outage_credits AS
SELECT account, subscription, outage, lost, given, pending, invoices
FROM outage_credits
