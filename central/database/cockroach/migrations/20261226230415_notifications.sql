-- The queue and the log of messages to customers. While sending is set, due_at is the end of a server's lease.
CREATE TABLE IF NOT EXISTS notifications (
	key TEXT NOT NULL,
	customer TEXT NOT NULL,
	channel TEXT NOT NULL,
	topic TEXT NOT NULL,
	about TEXT NOT NULL,
	priority INT8 NOT NULL,
	subject TEXT NOT NULL,
	body TEXT NOT NULL,
	unsubscribe TEXT NOT NULL,
	invoice TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	due_at TIMESTAMPTZ NOT NULL,
	expires_at TIMESTAMPTZ NOT NULL,
	state TEXT NOT NULL DEFAULT 'queued',
	sending BOOL NOT NULL DEFAULT false,
	attempts INT8 NOT NULL DEFAULT 0,
	reason TEXT NOT NULL DEFAULT '',
	error TEXT NOT NULL DEFAULT '',
	finished_at TIMESTAMPTZ,
	PRIMARY KEY (key, customer, channel)
)
