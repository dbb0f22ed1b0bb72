CREATE INDEX IF NOT EXISTS branch_history_at ON branch_history (branch, at)
