CREATE INDEX IF NOT EXISTS mass_rows_state ON mass_rows (mass_change, state, due_at, unit)
