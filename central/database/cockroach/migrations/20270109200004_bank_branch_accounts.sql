-- A bank account of the service provider into which the customers of one acquired branch pay.
CREATE TABLE IF NOT EXISTS bank_branch_accounts (
	bank_account TEXT NOT NULL PRIMARY KEY,
	branch TEXT NOT NULL
)
