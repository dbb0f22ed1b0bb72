CREATE OR REPLACE VIEW published.session_addresses AS
SELECT network, started_at, subscription, region, nas, session_id, first_seen, last_seen,
	clock_least, clock_most, clock_unknown
FROM session_addresses
