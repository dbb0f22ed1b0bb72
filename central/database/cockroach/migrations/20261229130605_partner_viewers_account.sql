CREATE INDEX IF NOT EXISTS partner_viewers_account ON partner_viewers (account)
