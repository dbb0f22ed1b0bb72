-- The oldest release that may serve this database, as 100 * major + minor. Servers from 0.6.0 obey it.
CREATE TABLE IF NOT EXISTS schema_floor (
	id INT2 NOT NULL PRIMARY KEY,
	oldest INT8 NOT NULL
)
