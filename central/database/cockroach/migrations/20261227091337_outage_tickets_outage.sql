CREATE INDEX IF NOT EXISTS outage_tickets_outage ON outage_tickets (outage, ticket)
