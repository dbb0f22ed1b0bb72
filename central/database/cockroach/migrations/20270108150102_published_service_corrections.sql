CREATE OR REPLACE VIEW published.service_corrections AS
SELECT account, subscription, mistake, successor, created_at, created_by, settled_at
FROM service_corrections
