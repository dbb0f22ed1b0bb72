-- Queues, categories, canned replies, SLA policies and the policy of each account, as JSON.
CREATE TABLE IF NOT EXISTS ticket_settings (
	kind TEXT NOT NULL,
	id TEXT NOT NULL,
	body TEXT NOT NULL,
	PRIMARY KEY (kind, id)
)
