-- Saved column mappings of CSV and XLSX statements, as JSON.
CREATE TABLE IF NOT EXISTS bank_mappings (
	name TEXT NOT NULL PRIMARY KEY,
	mapping TEXT NOT NULL
)
