-- How far each step of central/upgrade has come. A pass is final if no server that writes the old form may still run.
CREATE TABLE IF NOT EXISTS upgrade_steps (
	name TEXT NOT NULL PRIMARY KEY,
	checkpoint TEXT NOT NULL,
	finished BOOL NOT NULL,
	final BOOL NOT NULL,
	again BOOL NOT NULL
)
