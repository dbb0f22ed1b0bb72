-- The end of what the old billing system had charged a migrated subscription, in Unix seconds. It never changes.
ALTER TABLE subscriptions ADD COLUMN IF NOT EXISTS paid_until INT8 NOT NULL DEFAULT 0
