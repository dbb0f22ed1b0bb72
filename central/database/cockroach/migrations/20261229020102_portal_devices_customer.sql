CREATE INDEX IF NOT EXISTS portal_devices_customer ON portal_devices (customer)
