CREATE INDEX IF NOT EXISTS invoice_shares_returned_tax ON invoice_shares (invoice) WHERE added_tax < 0
