-- What package warnings remembers, by kind and object: its settings, its ledger cursors, and the occurrences that it has reported.
CREATE TABLE IF NOT EXISTS warning_marks (
	kind TEXT NOT NULL,
	object TEXT NOT NULL,
	mark INT8 NOT NULL,
	body TEXT NOT NULL DEFAULT '',
	PRIMARY KEY (kind, object)
)
