CREATE OR REPLACE VIEW published.nat_events AS
SELECT public, at, region, nas, first_port, last_port, private, session_id, op, epoch, seq, place, timely
FROM nat_events
