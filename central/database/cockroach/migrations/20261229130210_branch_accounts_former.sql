CREATE INDEX IF NOT EXISTS branch_accounts_former ON branch_accounts (account) WHERE subscriptions = '[]'
