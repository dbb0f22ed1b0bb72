-- The speed to which collections have slowed a subscription down, in bits per second; 0 for none.
ALTER TABLE subscriptions ADD COLUMN IF NOT EXISTS speed_cap INT8 NOT NULL DEFAULT 0
