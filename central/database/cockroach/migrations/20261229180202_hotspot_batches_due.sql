CREATE INDEX IF NOT EXISTS hotspot_batches_due ON hotspot_batches (batch) WHERE due_at IS NOT NULL
