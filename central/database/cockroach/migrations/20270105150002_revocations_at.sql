CREATE INDEX IF NOT EXISTS revocations_at ON revocations (at_us)
