CREATE INDEX IF NOT EXISTS card_links_charging ON card_links (id) WHERE automatic AND state = 'open'
