CREATE INDEX IF NOT EXISTS branch_accounts_wave ON branch_accounts (branch, wave, account)
