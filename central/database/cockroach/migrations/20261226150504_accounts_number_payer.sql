-- number is NULL until it is assigned. An empty payer stands for the account's own customer.
ALTER TABLE accounts ADD COLUMN IF NOT EXISTS number INT8, ADD COLUMN IF NOT EXISTS payer TEXT NOT NULL DEFAULT ''
