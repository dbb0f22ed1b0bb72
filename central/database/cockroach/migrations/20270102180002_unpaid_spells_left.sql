CREATE INDEX IF NOT EXISTS unpaid_spells_left ON unpaid_spells (account, left_at) WHERE left_at IS NOT NULL
