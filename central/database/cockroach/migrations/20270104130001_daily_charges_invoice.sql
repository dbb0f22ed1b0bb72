-- A month's end reads the charges that were invoiced after it.
CREATE INDEX IF NOT EXISTS daily_charges_invoice ON daily_charges (invoice, kind) WHERE invoice <> ''
