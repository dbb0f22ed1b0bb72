-- Set on a payout in cash. The entry's payment is then the id of the payout's centre movement.
ALTER TABLE cash_entries ADD COLUMN IF NOT EXISTS payout_account TEXT
