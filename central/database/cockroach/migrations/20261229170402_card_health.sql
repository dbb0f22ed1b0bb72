-- Whether the last payment, poll or webhook of a gateway failed. The last error stays after a success.
CREATE TABLE IF NOT EXISTS card_health (
	gateway TEXT NOT NULL,
	activity TEXT NOT NULL,
	failing BOOL NOT NULL,
	error TEXT NOT NULL DEFAULT '',
	failed_at TIMESTAMPTZ,
	PRIMARY KEY (gateway, activity)
)
