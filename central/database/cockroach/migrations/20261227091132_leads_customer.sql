CREATE INDEX IF NOT EXISTS leads_customer ON leads (customer)
