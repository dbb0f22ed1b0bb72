-- How the last attempts of each channel, and of the support mailbox, went. failures counts the rounds since the last
-- success. It is apart from notification_channels, which every payment reads.
CREATE TABLE IF NOT EXISTS notification_health (
	channel TEXT NOT NULL PRIMARY KEY,
	failures INT8 NOT NULL,
	paused_until TIMESTAMPTZ,
	worked_at TIMESTAMPTZ,
	failed_at TIMESTAMPTZ,
	error TEXT NOT NULL
)
