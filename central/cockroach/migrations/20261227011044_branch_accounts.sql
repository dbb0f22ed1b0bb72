CREATE TABLE IF NOT EXISTS branch_accounts (
	account TEXT NOT NULL PRIMARY KEY,
	branch TEXT NOT NULL,
	wave INT8 NOT NULL,
	source_id TEXT NOT NULL,
	source_customer TEXT NOT NULL,
	number TEXT NOT NULL,
	label TEXT NOT NULL,
	opening INT8 NOT NULL,
	subscriptions TEXT NOT NULL,
	loaded_at TIMESTAMPTZ NOT NULL,
	rolled_back BOOL NOT NULL DEFAULT false,
	handed_back INT8 NOT NULL DEFAULT 0
)
