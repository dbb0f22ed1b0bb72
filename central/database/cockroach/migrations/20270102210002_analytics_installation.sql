-- Each server stores its zone when it starts.
CREATE OR REPLACE VIEW analytics.installation AS
SELECT coalesce((SELECT value::JSONB ->> 'Zone' FROM analytics_state WHERE name = 'schema'), 'UTC') AS zone
