-- A payment that an agent reported. day is that of the registry that should list it. payer is a keyed hash of the
-- account as the payer typed it, and NULL after an erasure. added is what a person credited on top of it.
CREATE TABLE IF NOT EXISTS agent_payments (
	payment TEXT NOT NULL PRIMARY KEY,
	agent TEXT NOT NULL,
	day TEXT NOT NULL,
	txn_id TEXT NOT NULL,
	payer BYTEA,
	added INT8 NOT NULL DEFAULT 0,
	UNIQUE (agent, day, txn_id)
)
