CREATE INDEX IF NOT EXISTS region_actions_at ON region_actions (at)
