-- What has changed since the reports' roll-ups were made. Writers only insert, and the roll-up that takes a row in deletes it.
CREATE TABLE IF NOT EXISTS rollup_changes (
	topic TEXT NOT NULL,
	key TEXT NOT NULL,
	id TEXT NOT NULL DEFAULT gen_random_uuid()::TEXT,
	PRIMARY KEY (topic, key, id)
)
