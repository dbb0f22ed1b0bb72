-- Tickets without their texts, senders and staff.
CREATE OR REPLACE VIEW published.ticket_facts AS
SELECT id, customer, account, channel, queue, category, priority, state, created_at, responded_at, closed_at, reopened,
	rating, response_breached, resolution_breached
FROM tickets
