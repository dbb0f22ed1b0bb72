-- An object's name can be longer than an index entry may be.
ALTER TABLE audit_log ADD COLUMN IF NOT EXISTS object_start TEXT GENERATED ALWAYS AS (substring(object, 1, 200)) STORED
