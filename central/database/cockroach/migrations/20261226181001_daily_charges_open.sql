-- Billing reads an account's unbilled charges without its history.
CREATE INDEX IF NOT EXISTS daily_charges_open ON daily_charges (account, day) WHERE invoice = ''
