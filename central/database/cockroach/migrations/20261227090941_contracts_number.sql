CREATE UNIQUE INDEX IF NOT EXISTS contracts_number ON contracts (number)
