-- Credits that SLA breaches propose, at most one for each clock of a ticket.
CREATE TABLE IF NOT EXISTS ticket_penalties (
	ticket TEXT NOT NULL,
	clock TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	state TEXT NOT NULL,
	PRIMARY KEY (ticket, clock)
)
