-- from_file is an idfile.Summary as JSON. It is NULL or null unless a file made the selection.
ALTER TABLE mass_changes ADD COLUMN IF NOT EXISTS from_file TEXT
