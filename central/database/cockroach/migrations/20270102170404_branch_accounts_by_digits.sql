CREATE INDEX IF NOT EXISTS branch_accounts_digits ON branch_accounts (digits) WHERE NOT rolled_back
