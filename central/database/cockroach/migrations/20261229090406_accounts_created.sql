CREATE INDEX IF NOT EXISTS accounts_created ON accounts (created_at, id)
