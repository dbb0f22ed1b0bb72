-- The number of the row's link in audit_chain; 0 until it is sealed.
ALTER TABLE audit_log ADD COLUMN IF NOT EXISTS chain_seq INT8 NOT NULL DEFAULT 0
