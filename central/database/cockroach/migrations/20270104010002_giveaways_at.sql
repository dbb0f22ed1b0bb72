CREATE INDEX IF NOT EXISTS giveaways_at ON giveaways (at)
