-- The transactions of an import that is not done, as sealed JSON.
CREATE TABLE IF NOT EXISTS bank_import_parts (
	import_id TEXT NOT NULL,
	n INT4 NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (import_id, n)
)
