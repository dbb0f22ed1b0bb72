CREATE INDEX IF NOT EXISTS former_addresses_address ON former_addresses (address)
