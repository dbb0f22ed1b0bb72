-- The operator's contract texts. A language without a row has the built-in text.
CREATE TABLE IF NOT EXISTS contract_templates (
	language TEXT NOT NULL PRIMARY KEY,
	text TEXT NOT NULL
)
