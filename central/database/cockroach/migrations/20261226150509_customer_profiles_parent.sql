CREATE INDEX IF NOT EXISTS customer_profiles_parent ON customer_profiles (parent, customer) WHERE parent <> ''
