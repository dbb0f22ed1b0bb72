-- The outage that a ticket is about.
CREATE TABLE IF NOT EXISTS outage_tickets (
	ticket TEXT NOT NULL PRIMARY KEY,
	outage TEXT NOT NULL
)
