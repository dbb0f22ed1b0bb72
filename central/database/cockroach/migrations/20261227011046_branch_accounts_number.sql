CREATE INDEX IF NOT EXISTS branch_accounts_number ON branch_accounts (number) WHERE NOT rolled_back
