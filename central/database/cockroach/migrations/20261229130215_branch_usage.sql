-- The imported sessions for other features, without logins and addresses.
CREATE OR REPLACE VIEW branch_usage AS
SELECT s.account, s.branch, b.region, s.nas, s.started_at, coalesce(s.stopped_at, s.started_at) AS last_seen, s.up_bytes AS bytes_in, s.down_bytes AS bytes_out
FROM branch_sessions AS s JOIN branches AS b ON b.id = s.branch
