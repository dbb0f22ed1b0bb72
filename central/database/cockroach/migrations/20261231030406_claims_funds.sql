CREATE INDEX IF NOT EXISTS claims_funds ON claims (account) WHERE kind IN ('chargeback', 'opening_debt')
