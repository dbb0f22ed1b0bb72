CREATE INDEX IF NOT EXISTS daily_charges_taken_back ON daily_charges (account, day) WHERE invoice = 'taken-back'
