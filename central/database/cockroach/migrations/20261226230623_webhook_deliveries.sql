-- The queue and the log of outgoing webhooks, with the result of each one's last attempt.
CREATE TABLE IF NOT EXISTS webhook_deliveries (
	endpoint TEXT NOT NULL,
	id TEXT NOT NULL,
	kind TEXT NOT NULL,
	body TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	next_at TIMESTAMPTZ NOT NULL,
	state TEXT NOT NULL DEFAULT 'pending',
	attempts INT8 NOT NULL DEFAULT 0,
	attempted_at TIMESTAMPTZ,
	status INT8 NOT NULL DEFAULT 0,
	error TEXT NOT NULL DEFAULT '',
	response TEXT NOT NULL DEFAULT '',
	PRIMARY KEY (endpoint, id)
)
