CREATE INDEX IF NOT EXISTS region_actions_to_review ON region_actions (region)
WHERE reviewed_at IS NULL AND (offline OR actor = 'staff' OR conflict <> '')
