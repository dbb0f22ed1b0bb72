CREATE INDEX IF NOT EXISTS unpaid_spells_open ON unpaid_spells (account, began) WHERE ended IS NULL
