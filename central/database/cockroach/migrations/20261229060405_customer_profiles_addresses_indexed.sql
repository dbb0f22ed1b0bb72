-- Whether the hashes of the addresses are in customer_terms. Earlier releases keep none.
ALTER TABLE customer_profiles ADD COLUMN IF NOT EXISTS addresses_indexed BOOL NOT NULL DEFAULT false
