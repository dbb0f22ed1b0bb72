-- Whether a customer who was brought by another is new.
CREATE INDEX IF NOT EXISTS accounts_customer ON accounts (customer)
