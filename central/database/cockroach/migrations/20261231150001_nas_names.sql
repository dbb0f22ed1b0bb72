-- What staff call a NAS whose id is not its name.
CREATE TABLE IF NOT EXISTS nas_names (
	nas TEXT PRIMARY KEY,
	name TEXT NOT NULL
)
