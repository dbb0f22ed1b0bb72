CREATE OR REPLACE VIEW published.address_changes AS
SELECT network, started_at, subscription, region, nas, session_id, record, gained, from_at, to_at
FROM address_changes
