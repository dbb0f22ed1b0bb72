CREATE INDEX IF NOT EXISTS branch_accounts_source ON branch_accounts (branch, source_id)
