-- Why a postpaid account's service is cut off: over_limit or credit_used. It is empty for a fee that could not be paid.
ALTER TABLE subscription_status ADD COLUMN IF NOT EXISTS cause TEXT NOT NULL DEFAULT ''
