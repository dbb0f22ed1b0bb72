-- The addresses of the centre's servers, which nodes ask for. Each server renews its own row.
CREATE TABLE IF NOT EXISTS centre_servers (
	link TEXT NOT NULL PRIMARY KEY,
	enrolment TEXT NOT NULL,
	seen_at TIMESTAMPTZ NOT NULL
)
