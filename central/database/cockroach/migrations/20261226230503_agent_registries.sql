-- The totals of the last registry that was uploaded for a day.
CREATE TABLE IF NOT EXISTS agent_registries (
	agent TEXT NOT NULL,
	day TEXT NOT NULL,
	payments INT8 NOT NULL,
	total INT8 NOT NULL,
	uploaded_by TEXT NOT NULL,
	uploaded_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (agent, day)
)
