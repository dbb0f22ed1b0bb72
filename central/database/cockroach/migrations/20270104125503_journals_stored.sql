-- A daily verify finds the centre's new journals by it. Those of ledger entries are found by their entries.
CREATE INDEX IF NOT EXISTS journals_stored ON journals (stored_at, source)
	WHERE stored_at IS NOT NULL AND source NOT LIKE 'entry/%' AND source NOT LIKE 'archive/%'
