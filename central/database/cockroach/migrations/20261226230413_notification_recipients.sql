-- A customer's channel preferences. chat is the sealed Telegram chat, and link the hash of the code that connects one.
CREATE TABLE IF NOT EXISTS notification_recipients (
	customer TEXT NOT NULL PRIMARY KEY,
	muted TEXT[] NOT NULL DEFAULT '{}',
	chat BYTEA,
	link TEXT NOT NULL DEFAULT '',
	link_expires TIMESTAMPTZ
)
