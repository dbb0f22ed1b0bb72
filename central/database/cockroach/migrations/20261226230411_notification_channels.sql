-- The ways of reaching customers. settings is JSON, and secret is sealed with the data key.
CREATE TABLE IF NOT EXISTS notification_channels (
	channel TEXT NOT NULL PRIMARY KEY,
	enabled BOOL NOT NULL,
	settings TEXT NOT NULL,
	secret BYTEA
)
