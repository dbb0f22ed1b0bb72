CREATE INDEX IF NOT EXISTS ticket_penalties_state ON ticket_penalties (state)
