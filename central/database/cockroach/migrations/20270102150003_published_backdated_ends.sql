CREATE OR REPLACE VIEW published.backdated_ends AS
SELECT s.subscription, t.as_of, s.requested_at
FROM terminated_services AS s JOIN terminations AS t ON t.id = s.termination
WHERE t.as_of IS NOT NULL
