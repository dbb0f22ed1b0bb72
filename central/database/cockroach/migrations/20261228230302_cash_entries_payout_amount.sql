-- The micro-units that a payout took from the drawer, in the currency of payout_account.
ALTER TABLE cash_entries ADD COLUMN IF NOT EXISTS payout_amount INT8
