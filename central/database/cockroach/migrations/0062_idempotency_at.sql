-- By age, for what is deleted. A write of a person or system each: too few for a hot spot.
CREATE INDEX IF NOT EXISTS idempotency_at ON idempotency (at_us)
