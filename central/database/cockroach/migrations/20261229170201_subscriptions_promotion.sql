-- The promotion that was sold with the subscription's offering.
ALTER TABLE subscriptions ADD COLUMN IF NOT EXISTS promotion TEXT NOT NULL DEFAULT ''
