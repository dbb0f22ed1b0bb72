-- Whether the version is in self-care only if it names that channel. Releases up to 0.5.0 leave it false.
ALTER TABLE offerings ADD COLUMN IF NOT EXISTS opt_in BOOL NOT NULL DEFAULT false
