-- The channels and templates of a topic, as JSON, where they differ from the defaults.
CREATE TABLE IF NOT EXISTS notification_topics (
	topic TEXT NOT NULL PRIMARY KEY,
	body TEXT NOT NULL
)
