-- What a rehearsal in a sandbox has done to an account of a branch. Amounts are micro-units, and balance is at its end.
-- step is the latest step of collections, and cause says why a service was first cut off.
CREATE TABLE IF NOT EXISTS branch_outcomes (
	branch TEXT NOT NULL,
	account TEXT NOT NULL,
	charged INT8 NOT NULL,
	balance INT8 NOT NULL,
	charged_on DATE,
	dunned_at TIMESTAMPTZ,
	step TEXT NOT NULL,
	cut_off_at TIMESTAMPTZ,
	cause TEXT NOT NULL,
	PRIMARY KEY (branch, account)
)
