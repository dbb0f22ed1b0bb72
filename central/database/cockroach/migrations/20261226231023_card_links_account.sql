CREATE INDEX IF NOT EXISTS card_links_account ON card_links (account, created_at, id)
