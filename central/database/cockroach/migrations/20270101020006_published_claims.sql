CREATE OR REPLACE VIEW published.claims AS
SELECT id, account, bucket, unit, kind, payment, amount, served, reason, at_us
FROM claims
