CREATE INDEX IF NOT EXISTS rollup_services_crowded ON rollup_services (account) WHERE crowded > 0
