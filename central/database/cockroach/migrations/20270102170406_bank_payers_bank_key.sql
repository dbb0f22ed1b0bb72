-- The keyed hash of the bank account alone. A payer from an earlier release gets it with the next transfer.
ALTER TABLE bank_payers ADD COLUMN IF NOT EXISTS bank_key TEXT NOT NULL DEFAULT ''
