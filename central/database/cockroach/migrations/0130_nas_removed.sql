-- What is left of a NAS that is not in the registry any more: its id may be given anew, and goes on
-- with the next version.
CREATE TABLE IF NOT EXISTS nas_removed (
	id TEXT NOT NULL PRIMARY KEY,
	region TEXT NOT NULL,
	version INT8 NOT NULL
)
