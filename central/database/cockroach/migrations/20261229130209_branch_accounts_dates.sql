-- When the old system says that the customer joined, and that the account was closed.
ALTER TABLE branch_accounts ADD COLUMN IF NOT EXISTS since TIMESTAMPTZ, ADD COLUMN IF NOT EXISTS closed_at TIMESTAMPTZ
