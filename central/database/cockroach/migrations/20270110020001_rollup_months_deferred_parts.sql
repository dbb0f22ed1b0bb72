-- Of the growth of deferred revenue: what the region's fees would have without credit notes, and imported history's part.
ALTER TABLE rollup_months ADD COLUMN IF NOT EXISTS deferred_fees INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS deferred_imported INT8 NOT NULL DEFAULT 0
