CREATE INDEX IF NOT EXISTS contracts_customer ON contracts (customer)
