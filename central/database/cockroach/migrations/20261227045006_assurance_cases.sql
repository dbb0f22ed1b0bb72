-- Revenue assurance cases. key names the finding; a closed case gives it up when the finding may open a new case.
-- found says whether the last run still found it. outcome is empty while the case is open. Amounts are micro-units.
CREATE TABLE IF NOT EXISTS assurance_cases (
	id TEXT PRIMARY KEY,
	rule TEXT NOT NULL,
	key TEXT NOT NULL,
	evidence JSONB NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	opened_at TIMESTAMPTZ NOT NULL,
	found BOOL NOT NULL DEFAULT true,
	owner TEXT NOT NULL DEFAULT '',
	outcome TEXT NOT NULL DEFAULT '',
	note TEXT NOT NULL DEFAULT '',
	recovered INT8 NOT NULL DEFAULT 0,
	closed_by TEXT NOT NULL DEFAULT '',
	closed_at TIMESTAMPTZ,
	UNIQUE (rule, key)
)
