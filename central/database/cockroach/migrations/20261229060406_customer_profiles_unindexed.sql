CREATE INDEX IF NOT EXISTS customer_profiles_unindexed ON customer_profiles (customer) WHERE NOT addresses_indexed
