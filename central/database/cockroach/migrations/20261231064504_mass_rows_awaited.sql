CREATE INDEX IF NOT EXISTS mass_rows_awaited ON mass_rows (due_at, mass_change, unit) WHERE state IN ('held', 'sent', 'scheduled')
