-- Every act that has lowered what a customer pays. amount is its whole value, in micro-units. It is 0 in the row of a
-- credit or note that only books an earlier act. begins is set for a single discount with a later start.
CREATE TABLE IF NOT EXISTS giveaways (
	source TEXT NOT NULL,
	account TEXT NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	kind TEXT NOT NULL,
	subscription TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	author TEXT NOT NULL,
	approver TEXT NOT NULL,
	reason TEXT NOT NULL,
	begins TIMESTAMPTZ,
	PRIMARY KEY (source, account)
)
