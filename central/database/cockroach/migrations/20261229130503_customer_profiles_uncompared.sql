CREATE INDEX IF NOT EXISTS customer_profiles_uncompared ON customer_profiles (customer) WHERE NOT compared
