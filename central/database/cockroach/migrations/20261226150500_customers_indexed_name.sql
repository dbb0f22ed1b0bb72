-- The name that customer_terms was built from. It differs from name after a write by a server that keeps no terms.
ALTER TABLE customers ADD COLUMN IF NOT EXISTS indexed_name TEXT NOT NULL DEFAULT ''
