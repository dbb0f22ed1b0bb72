CREATE INDEX IF NOT EXISTS rollup_months_deferred ON rollup_months (month) WHERE deferred <> 0
