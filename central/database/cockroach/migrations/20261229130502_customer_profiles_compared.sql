-- compared is false from a change of the customer until their likely duplicates have been looked for.
ALTER TABLE customer_profiles ADD COLUMN IF NOT EXISTS compared BOOL NOT NULL DEFAULT false
