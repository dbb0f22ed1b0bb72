-- It leaves out the hash of the request.
CREATE OR REPLACE VIEW published.payments AS
SELECT id, key, account, bucket, amount, lent, currency, method, reference, at_us
FROM payments
