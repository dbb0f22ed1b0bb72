CREATE INDEX IF NOT EXISTS giveaways_begins ON giveaways (begins) WHERE begins IS NOT NULL
