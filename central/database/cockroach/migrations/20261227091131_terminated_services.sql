-- The services of terminations, with the reason for reports. command is the region's order, and ended_at its time.
CREATE TABLE IF NOT EXISTS terminated_services (
	subscription TEXT NOT NULL PRIMARY KEY,
	termination TEXT NOT NULL,
	customer TEXT NOT NULL,
	account TEXT NOT NULL,
	region TEXT NOT NULL,
	offering TEXT NOT NULL,
	reason TEXT NOT NULL,
	command TEXT NOT NULL,
	requested_at TIMESTAMPTZ NOT NULL,
	ended_at TIMESTAMPTZ
)
