-- The name whose sounds are in customer_terms. It differs from name after a write by a server that keeps no sounds.
ALTER TABLE customers ADD COLUMN IF NOT EXISTS sounded_name TEXT NOT NULL DEFAULT ''
