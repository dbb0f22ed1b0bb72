-- The accounts that a scheduled run did not invoice. invoice is the held draft, or empty after a failure.
CREATE OR REPLACE VIEW published.billing_exceptions AS
SELECT x.account, x.invoice, x.total, r.created_at AS run_at
FROM billing_runs AS r JOIN billing_run_items AS x ON x.run = r.id
WHERE r.scheduled
