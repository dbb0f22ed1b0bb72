-- The login of the line's service at issue. It is empty on the documents of earlier releases.
ALTER TABLE invoice_lines ADD COLUMN IF NOT EXISTS login TEXT NOT NULL DEFAULT ''
