CREATE INDEX IF NOT EXISTS rollup_months_deferring ON rollup_months (month)
	WHERE deferred <> 0 OR deferred_fees <> 0 OR deferred_imported <> 0
