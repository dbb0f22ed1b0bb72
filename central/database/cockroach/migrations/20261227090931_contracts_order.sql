CREATE INDEX IF NOT EXISTS contracts_order ON contracts (sales_order)
