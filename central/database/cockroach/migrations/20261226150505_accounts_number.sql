CREATE UNIQUE INDEX IF NOT EXISTS accounts_number ON accounts (number)
