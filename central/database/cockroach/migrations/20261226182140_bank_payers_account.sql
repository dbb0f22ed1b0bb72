CREATE INDEX IF NOT EXISTS bank_payers_account ON bank_payers (account, payer)
