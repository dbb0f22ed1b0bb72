CREATE INDEX IF NOT EXISTS region_actions_unbooked ON region_actions (region, epoch, seq) WHERE booked = FALSE
