-- Marketing campaigns. draft is a campaigns.CampaignDraft as JSON, and reached is the last customer whose message is queued.
CREATE TABLE IF NOT EXISTS campaigns (
	id TEXT NOT NULL PRIMARY KEY,
	draft TEXT NOT NULL,
	state TEXT NOT NULL,
	reached TEXT NOT NULL DEFAULT '',
	created_by TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	started_at TIMESTAMPTZ
)
