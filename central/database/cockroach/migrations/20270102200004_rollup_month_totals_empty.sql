CREATE INDEX IF NOT EXISTS rollup_month_totals_empty ON rollup_month_totals (region) WHERE weight = 0
