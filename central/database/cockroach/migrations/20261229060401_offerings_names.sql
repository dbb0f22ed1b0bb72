-- The translations of a version's names, as JSON. They are no part of its body and hash, and no region gets them.
ALTER TABLE offerings ADD COLUMN IF NOT EXISTS names TEXT NOT NULL DEFAULT ''
