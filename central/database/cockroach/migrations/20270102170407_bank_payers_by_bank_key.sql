CREATE INDEX IF NOT EXISTS bank_payers_bank_key ON bank_payers (bank_key)
