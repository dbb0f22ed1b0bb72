-- A quarter of an hour at a NAS: its last count of sessions, and its logins.
CREATE TABLE IF NOT EXISTS nas_samples (
	nas TEXT NOT NULL,
	slot TIMESTAMPTZ NOT NULL,
	sessions INT8 NOT NULL,
	logins INT8 NOT NULL,
	refused INT8 NOT NULL,
	PRIMARY KEY (nas, slot)
)
