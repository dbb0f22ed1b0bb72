CREATE OR REPLACE VIEW published.regions AS
SELECT name, epoch, revoked, created_at
FROM regions
