-- Set when an erasure has removed personal data from the row. It is an HMAC of the row's old and new digests.
ALTER TABLE audit_log ADD COLUMN IF NOT EXISTS redaction BYTEA
