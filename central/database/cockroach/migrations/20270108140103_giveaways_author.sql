CREATE INDEX IF NOT EXISTS giveaways_author ON giveaways (author, at)
