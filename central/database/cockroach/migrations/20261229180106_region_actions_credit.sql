CREATE INDEX IF NOT EXISTS region_actions_credit ON region_actions (region) WHERE kind = 'emergency_credit'
