-- An account that a wave has loaded. old_balance is its balance in the old system at as_of. caught_up is what later
-- waves have added to opening. After a roll-back, as_of is when the old system last got money back, in all handed_back.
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
	note TEXT NOT NULL DEFAULT '',
	old_balance INT8 NOT NULL DEFAULT 0,
	as_of TIMESTAMPTZ,
	caught_up INT8 NOT NULL DEFAULT 0,
	rolled_back BOOL NOT NULL DEFAULT false,
	handed_back INT8 NOT NULL DEFAULT 0
)
