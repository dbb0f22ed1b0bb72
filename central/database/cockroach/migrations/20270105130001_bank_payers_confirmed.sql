-- Staff have said that this payer pays for the account, whatever its name.
ALTER TABLE bank_payers ADD COLUMN IF NOT EXISTS confirmed BOOL NOT NULL DEFAULT false
