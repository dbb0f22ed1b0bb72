CREATE OR REPLACE VIEW published.region_contacts AS
SELECT region, heard_at, node, backlog
FROM region_contacts
