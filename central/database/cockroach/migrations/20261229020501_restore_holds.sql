-- One JSON document: which copy of the database this is, its last restore, and the holds that staff have released.
CREATE TABLE IF NOT EXISTS restore_holds (
	id TEXT NOT NULL PRIMARY KEY,
	state TEXT NOT NULL
)
