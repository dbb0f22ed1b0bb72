-- A difference between what an agent states (listed) and what is booked. outcome is empty while it is open. payer is
-- the sealed account text that the agent gave, and is removed when the difference is settled.
CREATE TABLE IF NOT EXISTS agent_differences (
	id TEXT NOT NULL PRIMARY KEY,
	agent TEXT NOT NULL,
	day TEXT NOT NULL,
	txn_id TEXT NOT NULL,
	kind TEXT NOT NULL,
	listed INT8 NOT NULL,
	booked INT8 NOT NULL,
	account TEXT NOT NULL,
	payer BYTEA,
	outcome TEXT NOT NULL DEFAULT '',
	note TEXT NOT NULL DEFAULT '',
	decided_by TEXT NOT NULL DEFAULT '',
	UNIQUE (agent, day, txn_id, id)
)
