-- Each rule's last run, and the owner of its new cases. problem says why the run was incomplete.
CREATE TABLE IF NOT EXISTS assurance_rules (
	rule TEXT PRIMARY KEY,
	owner TEXT NOT NULL DEFAULT '',
	disabled BOOL NOT NULL DEFAULT false,
	checked_at TIMESTAMPTZ,
	problem TEXT NOT NULL DEFAULT ''
)
