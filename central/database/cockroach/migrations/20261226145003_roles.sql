-- Custom roles, and edits of built-in ones. An edit is stored as its difference from the built-in role, in JSON, so
-- that the role still gains the permissions of later releases.
CREATE TABLE IF NOT EXISTS roles (
	name TEXT NOT NULL PRIMARY KEY,
	definition TEXT NOT NULL
)
