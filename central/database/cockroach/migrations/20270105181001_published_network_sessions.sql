CREATE OR REPLACE VIEW published.network_sessions AS
SELECT subscription, started_at, region, nas, session_id, account, nas_port, calling_station, last_seen, cause
FROM network_sessions
