-- Documents, phones and e-mail addresses that get no service. id is a keyed hash, and hint a masked form.
CREATE TABLE IF NOT EXISTS blocklist (
	id TEXT NOT NULL PRIMARY KEY,
	kind TEXT NOT NULL,
	hint TEXT NOT NULL,
	reason TEXT NOT NULL,
	reference TEXT NOT NULL,
	added_at TIMESTAMPTZ NOT NULL,
	added_by TEXT NOT NULL
)
