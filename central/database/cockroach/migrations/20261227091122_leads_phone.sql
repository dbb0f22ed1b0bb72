CREATE INDEX IF NOT EXISTS leads_phone ON leads (phone_sum)
