-- Why a proposal was rejected, for the user who made it.
ALTER TABLE proposals ADD COLUMN IF NOT EXISTS answer TEXT NOT NULL DEFAULT ''
